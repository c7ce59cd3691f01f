#!jinja|yaml
# No step of the guide: start_guard. The guard allows every start until the CIB has its tag.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% elif cmha.get('guard') %}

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
# Its unit is no longer the pair's.
cmha no {{ path }}:
  file.absent:
    - name: {{ data(path) }}
    - onchanges_in:
      - cmd: cmha systemd knows the start guard
{% endfor %}
cmha systemd knows the start guard:
  cmd.run:
    - name: systemctl daemon-reload

cmha start guard watches with its new script:
  cmd.run:
    - name: systemctl try-restart cmha-guard-watch
    - onchanges:
      - file: cmha start guard
    - require:
      - cmd: cmha systemd knows the start guard

# With nothing to do, these two ask systemd once each; service.running asks it many times.
cmha start guard watches after a boot:
  {{ cmha.states.daemons }}.at_boot:
    - name: cmha-guard-watch
    - from_package: true
    - require:
      - cmd: cmha systemd knows the start guard

cmha start guard watches:
  {{ cmha.states.daemons }}.running:
    - name: cmha-guard-watch
    - require:
      - cmd: cmha start guard watches with its new script
{% endif %}
