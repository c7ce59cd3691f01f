#!jinja|yaml
# Not in the guide: a change that restarts the cluster needs maintenance mode. When both nodes are back and
# the resource was found running, the cluster manages it again.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

{% if cmha.fence_delays %}
cmha fence devices wait for each other:
  cmha_fencing.delayed:
    - name: {{ data(cmha.cluster_name) }}
    - delays: {{ data(cmha.fence_delays) }}
    - nodes: {{ data(cmha.nodes | map(attribute='name') | list) }}
    - require_in:
      - cmha_maintenance: cmha cluster manages {{ cmha.resource }}
{% endif %}

cmha cluster manages {{ cmha.resource }}:
  cmha_maintenance.left:
    - name: {{ data(cmha.resource) }}
    - nodes: {{ data(cmha.nodes | map(attribute='name') | list) }}
    - timeout: {{ data(cmha.timeouts.online) }}
{% if cmha.fencing.sbd or cmha.fence_devices %}
    - with_sbd: true

# A pair that was stopped has had no restart, and so no maintenance mode.
cmha cluster counts on no SBD that would end nobody:
  cmha_maintenance.entered_for_sbd:
    - name: {{ data(cmha.resource) }}
    - require:
      - cmha_maintenance: cmha cluster manages {{ cmha.resource }}

# If SBD has got other disks, that is after cmha.cluster, which changes the fence devices.
cmha cluster manages {{ cmha.resource }} with SBD:
  cmha_maintenance.left_with_sbd:
    - name: {{ data(cmha.resource) }}
    - order: last
    - require:
      - cmha_maintenance: cmha cluster manages {{ cmha.resource }}
{% endif %}
{% endif %}
