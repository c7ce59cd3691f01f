#!jinja|yaml
# Takes away what cmha.heal has brought.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{% if salt['file.file_exists']('/usr/lib/cmha/heal') %}

cmha no healer:
  service.dead:
    - name: cmha-heal
    - enable: false
  cmd.run:
    - name: /bin/sh /usr/lib/cmha/heal release
    - require:
      - service: cmha no healer
  file.absent:
    - names: [/etc/systemd/system/cmha-heal.service, /etc/init.d/cmha-heal, /var/run/cmha-heal, /usr/lib/cmha/heal]
    - require:
      - cmd: cmha no healer
{% endif %}
{% endif %}
