#!jinja|yaml
# Before anything is touched: a cluster that isn't this pair's is left alone.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

cmha whose cluster is here:
  cmha_corosync.no_other_cluster:
    - name: {{ data(cmha.cluster_name) }}
    - nodes: {{ data(cmha.nodes) }}
{% endif %}
