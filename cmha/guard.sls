#!jinja|yaml
# No step of the guide: start_guard. The CIB's tags say which of its rules count.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% elif cmha.guard %}

include:
  - cmha.packages

cmha start guard:
  file.managed:
    - name: /usr/lib/cmha/guard
    - source: salt://cmha/files/guard/guard.jinja
    - template: jinja
    - context: {{ data(cmha.guard.settings) }}
    - user: root
    - group: root
    - mode: '0755'
    - dir_mode: '0755'
    - makedirs: true
    - require:
      - sls: cmha.packages
{% for path, source in cmha.guard.unit_files.items() %}
cmha {{ path }}:
  file.managed:
    - name: {{ data(path) }}
    - source: salt://cmha/files/guard/{{ source }}
    - template: jinja
    - context: {restarts_unchecked: {{ data(cmha.guard.restarts_unchecked) }} }
    - user: root
    - group: root
    - mode: '0644'
    - dir_mode: '0755'
    - makedirs: true
    - require:
      - file: cmha start guard
    - onchanges_in:
      - cmd: cmha systemd knows the start guard
{% endfor %}
{% for path in cmha.guard.outdated_files %}
# Its unit is no longer the pair's, or cmha.clean has left it.
cmha no {{ path }}:
  file.absent:
    - name: {{ data(path) }}
    - onchanges_in:
      - cmd: cmha systemd knows the start guard
{% endfor %}
cmha systemd knows the start guard:
  cmd.run:
    - name: systemctl daemon-reload
{% if cmha.guard.import_stop %}

cmha stop by hand is in the record:
  cmd.run:
    - name: {{ data(cmha.guard.import_stop) }}
    - require:
      - file: cmha start guard
{% endif %}
{% endif %}
