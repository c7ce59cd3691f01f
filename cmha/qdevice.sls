#!jinja|yaml
# No step of the guide: both nodes reach the third host, before their cluster is restarted to count its vote.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

{% if cmha.corosync.quorum.device is defined %}
cmha quorum device answers:
  cmha_qdevice.reached:
    - name: {{ data(cmha.corosync.quorum.device.net.host) }}
    - port: {{ data(cmha.device_port) }}
{% endif %}
{% endif %}
