#!jinja|yaml
# Takes away what cmha.hold has brought. That stops no service.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% elif cmha.get('hold_files') %}

cmha no report of a stop by hand:
  file.absent:
    - names: {{ data(cmha.hold_files) }}
  cmd.run:
    - name: systemctl stop 'cmha-hold@*.service'; systemctl daemon-reload
    - require:
      - file: cmha no report of a stop by hand
{% endif %}
