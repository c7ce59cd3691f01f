#!jinja|yaml
# Pillar changes what only a restart applies. A host that had it alone, and booted, might not meet its peer, or
# go by another quorum: corosync.conf and the key stay as they are until the orchestration restarts both.
# A new host also waits for its key.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{% set keys = salt['cmha_host.ask']('cmha_highstate.for_orchestration', cmha) %}
{% set refusal = salt['cmha_host.ask']('cmha_takeover.refusal', cmha) %}

cmha corosync.conf waits for the orchestration:
  test.show_notification:
{% if refusal %}
    - text: {{ data("Corosync's files stay as they are: " ~ refusal) }}
{% elif not keys %}
    - text: >-
        {{ cmha.node.name }} has no key for Corosync yet, so corosync.conf isn't written. To give the host its
        pair's key, run: {{ cmha.orchestrate }}
{% else %}
    - text: >-
        Corosync's files stay as they are on {{ cmha.node.name }}. Pillar has new values for
        {{ keys | join(', ') }}, and both hosts of the pair have to be restarted with them.
        To do that while {{ cmha.resource }} keeps running, run: {{ cmha.orchestrate }}
{% endif %}
{% endif %}
