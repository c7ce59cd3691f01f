#!jinja|yaml
# Guide, "About Corosync and Pacemaker": START=yes lets the init script run at all, and nothing of the
# cluster starts at boot (unless pillar says start_on_boot: always). After a crash a person looks first.
# Pacemaker is on the list because an enabled Pacemaker pulls Corosync up; the Cloudera service, and the agent's supervisor,
# because Pacemaker manages their lifecycle.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.packages

cmha START=yes:
  file.replace:
    - name: {{ data(cmha.defaults_file) }}
    - pattern: '^[ \t]*#?[ \t]*START=.*$'
    - repl: START=yes
    - ignore_if_missing: true
    - backup: false
    - require:
      - sls: cmha.packages
{% for daemon in cmha.daemons | reverse %}
{# cmha.patch has a host reboot outside its cluster: one that came up without a way to its peer would fence that #}
{% set how = 'at boot' if daemon in cmha.at_boot and not pillar.get('cmha_stay_out') else 'not at boot' %}
cmha {{ daemon }} {{ how }}:
  cmha_daemons.{{ how | replace(' ', '_') }}:
    - name: {{ data(daemon) }}
    - from_package: true
    - require:
      - sls: cmha.packages
{% endfor %}
{% for daemon in cmha.idle_daemons %}
# It was once a part of the cluster, and would pull Corosync up.
cmha {{ daemon }} not at boot:
  cmha_daemons.not_at_boot:
    - name: {{ data(daemon) }}
    - may_be_missing: true
    - require:
      - sls: cmha.packages
{% endfor %}
{% for service in [cmha.service] + cmha.get('supervisors', []) %}
cmha {{ service }} not at boot:
  cmha_daemons.not_at_boot:
    - name: {{ data(service) }}
    - require:
      - sls: cmha.packages
{% endfor %}
{% endif %}
