#!jinja|yaml
# Takes away what cmha.alerts has brought.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{% for beacon in ['cmha_alerts', 'cmha_watch'] %}
cmha no beacon {{ beacon }}:
  cmha_minion_beacon.absent:
    - name: {{ beacon }}
{% endfor %}
{% for path in [cmha.alert.agent, cmha.alert.spool, cmha.alert.spool ~ '.journal'] %}
cmha no {{ path }}:
  file.absent:
    - name: {{ data(path) }}
    - require:
      - cmha_minion_beacon: cmha no beacon cmha_alerts
      - cmha_minion_beacon: cmha no beacon cmha_watch
{% endfor %}
{% endif %}
