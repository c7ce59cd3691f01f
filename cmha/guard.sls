#!jinja|yaml
# No step of the guide: start_guard. The guard allows every start until the CIB has its tag.
# A host that still has the modules of 202701-1 keeps the guard that it has.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% elif 'watch_files' in (cmha.get('guard') or {}) %}

include:
  - cmha.packages
{% if cmha.guard.watch_files %}

# The guard of 202701-1 let either host start the service in a pause, and its marks name no holder. Today's then
# goes by Pacemaker, which so has to learn of such a start.
cmha Pacemaker knows of a start in a pause:
  cmd.run:
    - name: {{ data('crm_resource --refresh --resource ' ~ cmha.guard.settings.resource ~ ' && timeout 120 crm_resource --wait') }}
    - onlyif:
      - grep -qsx running /run/cmha-guard/state
      - timeout 10 cibadmin --query --scope crm_config | grep -q 'name="cmha-pause"'
    - unless:
      - {{ data('timeout 10 crm_resource --quiet --locate --resource ' ~ cmha.guard.settings.resource ~ ' | grep -qixF ' ~ cmha.guard.settings.node) }}

# Before its script is replaced. An older peer would believe the last value of its attribute.
cmha no watch of the start guard:
  service.dead:
    - name: cmha-guard-watch
    - enable: false
    - require:
      - cmd: cmha Pacemaker knows of a start in a pause
  cmd.run:
    - name: timeout 5 attrd_updater --private --name cmha-guard-1 --delete || true
    - require:
      - service: cmha no watch of the start guard
  file.absent:
    - names: {{ data(cmha.guard.watch_files) }}
    - require:
      - cmd: cmha no watch of the start guard
    - require_in:
      - file: cmha start guard
    - onchanges_in:
      - cmd: cmha systemd knows the start guard
{% endif %}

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
{% endif %}
