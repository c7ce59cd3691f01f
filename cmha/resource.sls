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
{% endif %}
