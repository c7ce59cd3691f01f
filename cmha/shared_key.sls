#!jinja|yaml
# Not in the guide: the pair's key for Corosync, where pillar has none. The master hands it to this run,
# encrypted: see _utils/_cmha/actions/key_sharing.py. A running Corosync goes on as it was started.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.identity
  - cmha.packages

cmha shared key:
  cmha_corosync.key_taken:
    - name: {{ data(cmha.key_file) }}
    - require:
      - sls: cmha.identity
      - sls: cmha.packages
{% endif %}
