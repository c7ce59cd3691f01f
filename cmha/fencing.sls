#!jinja|yaml
# Guide, "Cloudera recommends enabling STONITH": each host sees that it can reach what fences the other, before
# the cluster counts on it.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

cmha fence devices answer:
  cmha_fencing.proven:
    - name: {{ data(cmha.cluster_name) }}
    - devices: {{ data(cmha.fence_devices) }}
    - nodes: {{ data(cmha.nodes | map(attribute='name') | list) }}
    - absent: {{ data(cmha.pacemaker.absent.primitives | default([])) }}
{% if cmha.pacemaker.purge is sameas true or 'primitives' in (cmha.pacemaker.purge or []) %}
    - purged: true
{% endif %}
{% endif %}
