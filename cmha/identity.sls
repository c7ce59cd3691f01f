#!jinja|yaml
# Before anything is touched: a cluster that isn't this pair's is left alone.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

cmha whose cluster is here:
  cmha_corosync.no_other_cluster:
    - name: {{ data(cmha.cluster_name) }}
    - nodes: {{ data(cmha.nodes) }}
    # These can't require it themselves, since cmha.clean applies them too. Salt ignores one that isn't in the run.
    - require_in:
      - sls: cmha.no_alerts
      - sls: cmha.no_boot
      - sls: cmha.no_guard
      - sls: cmha.no_heal
      - sls: cmha.no_hold
      - sls: cmha.no_vote
{% endif %}
