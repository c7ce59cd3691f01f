#!jinja|yaml
# No step of the guide: stop_by_hand. systemd tells the start guard of each stop, and the CIB says whether it holds.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% elif cmha.get('hold') %}

include:
  - cmha.identity
{% for path, source in cmha.hold.unit_files.items() %}

cmha {{ path }}:
  file.managed:
    - name: {{ data(path) }}
    - source: salt://cmha/files/hold/{{ source }}
    - template: jinja
    - context: {services: {{ data(cmha.hold.services) }} }
    - user: root
    - group: root
    - mode: '0644'
    - dir_mode: '0755'
    - makedirs: true
    - require:
      - sls: cmha.identity
    - onchanges_in:
      - cmd: cmha systemd reports a stop by hand
{% endfor %}
{% for path in cmha.hold.outdated_files %}

# Its unit is no longer the pair's.
cmha no {{ path }}:
  file.absent:
    - name: {{ data(path) }}
    - require:
      - sls: cmha.identity
    - onchanges_in:
      - cmd: cmha systemd reports a stop by hand
{% endfor %}

cmha systemd reports a stop by hand:
  cmd.run:
    - name: {{ data(cmha.hold.activate) }}
{% endif %}
