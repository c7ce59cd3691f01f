#!jinja|yaml
# Takes away what cmha.vote has brought. A corosync-qdevice that runs stops with Corosync.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{% if salt['file.file_exists']('/usr/lib/cmha/vote') %}

cmha no vote:
  service.dead:
    - name: cmha-vote
    - enable: false
  file.absent:
    - names: [/etc/systemd/system/cmha-vote.service, /usr/lib/cmha/vote]
    - require:
      - service: cmha no vote
{% endif %}
{% endif %}
