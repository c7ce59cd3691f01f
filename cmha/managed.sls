#!jinja|yaml
# Not in the guide: a change that restarts the cluster needs maintenance mode. When both nodes are back and
# the resource was found running, the cluster manages it again.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

{% if cmha.fence_delays %}
cmha fence devices wait for each other:
  fencing.delayed:
    - name: {{ data(cmha.cluster_name) }}
    - devices: {{ data(cmha.fence_delays) }}
    - require_in:
      - maintenance: cmha cluster manages {{ cmha.resource }}
{% endif %}

cmha cluster manages {{ cmha.resource }}:
  maintenance.left:
    - name: {{ data(cmha.resource) }}
    - nodes: {{ data(cmha.nodes | map(attribute='name') | list) }}
    - timeout: {{ data(cmha.timeouts.online) }}
    # if SBD has got other disks: until cmha.verify
    - may_stay: true
{% endif %}
