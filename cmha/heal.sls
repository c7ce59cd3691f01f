#!jinja|yaml
# No step of the guide: self_heal. The service cmha-heal does nothing until the CIB has its constraint.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% elif cmha.get('healer') %}

include:
  - cmha.packages

cmha healer:
  file.managed:
    - name: /usr/lib/cmha/heal
    - source: salt://cmha/files/heal/heal.jinja
    - template: jinja
    - context: {{ data(cmha.healer) }}
    - user: root
    - group: root
    - mode: '0644'
    - dir_mode: '0755'
    - makedirs: true
    - require:
      - sls: cmha.packages

cmha healer's service:
  file.managed:
{% if cmha.healer.is_unit %}
    - name: /etc/systemd/system/cmha-heal.service
    - source: salt://cmha/files/heal/cmha-heal.service
    - mode: '0644'
{% else %}
    - name: /etc/init.d/cmha-heal
    - source: salt://cmha/files/heal/cmha-heal
    - mode: '0755'
{% endif %}
    - user: root
    - group: root
    - require:
      - file: cmha healer

cmha healer runs:
  service.running:
    - name: cmha-heal
    - enable: true
    - watch:
      - file: cmha healer
      - file: cmha healer's service
{% endif %}
