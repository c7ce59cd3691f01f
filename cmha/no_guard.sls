#!jinja|yaml
# Takes away what cmha.guard has brought.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% elif cmha.guard_files %}

cmha no start guard:
  file.absent:
    - names: {{ data(cmha.guard_files) }}
  cmd.run:
    - name: systemctl daemon-reload
    - require:
      - file: cmha no start guard
{% endif %}
