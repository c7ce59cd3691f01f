#!jinja|yaml
# Not in the guide: each host sees whether its own SBD would end it when the cluster takes it for dead. If it
# wouldn't, nothing may fail over. The host that ends maintenance mode knows only of its own.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

cmha cluster counts on no SBD that would not end this host:
  cmha_maintenance.entered_for_sbd:
    - name: {{ data(cmha.resource) }}
{% endif %}
