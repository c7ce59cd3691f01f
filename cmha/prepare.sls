#!jinja|yaml
# The orchestration's first step, on both hosts. Starts nothing, restarts nothing. What only a restart applies is
# written later, when the host's cluster is stopped: see _utils/_cmha/actions/reconfigure.py.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.host
{% if cmha.get('gets_key') %}
  - cmha.shared_key
{% endif %}
  - {{ data(salt['cmha_host.ask']('cmha_highstate.corosync_files', cmha)) }}
{% endif %}
