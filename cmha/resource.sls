#!jinja|yaml
# Guide, "Test the OCF resource script": what Pacemaker will call answers on this host, before Pacemaker
# calls it.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{% set primitive = cmha.pacemaker.primitives[cmha.resource] %}

include:
  - cmha.packages

cmha resource agent answers:
  cmha_resource_agent.answers:
    - name: {{ data(primitive.agent) }}
    - params: {{ data(primitive.get('params', {})) }}
    - require:
      - sls: cmha.packages
{% if cmha.guard and cmha.guard.import_stop %}

# The resource agent reads the record by now.
cmha no notes of a stop by hand:
  file.absent:
    - name: /var/run/cmha-hold
    - require:
      - cmha_resource_agent: cmha resource agent answers
{% endif %}
{% if cmha.guard and cmha.get('lacks_record') and not opts.test %}

# What a service that already runs has, and the record lacks. It is no change of the host, so it reports none.
cmha record of the running service:
  cmd.run:
    - name: /usr/lib/cmha/guard complete-record >/dev/null 2>&1 || true
    - stateful: true
    - require:
      - cmha_resource_agent: cmha resource agent answers
{% endif %}
{% endif %}
