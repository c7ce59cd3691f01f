#!jinja|yaml
# Takes away what cmha.guard has brought. The service cmha-guard-watch is that of 202701-1.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% elif cmha.get('guard_files') %}

cmha no start guard:
  service.dead:
    - name: cmha-guard-watch
    - enable: false
  file.absent:
    - names: {{ data(cmha.guard_files) }}
    - require:
      - service: cmha no start guard
  cmd.run:
    - name: systemctl daemon-reload
    - require:
      - file: cmha no start guard
{% endif %}
