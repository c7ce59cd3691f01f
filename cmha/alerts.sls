#!jinja|yaml
# No step of the guide: Pacemaker's alerts become events of Salt. The alert itself is part of the cluster's
# configuration (pacemaker:alerts:cmha); here is what it calls on each host, and what that leads to.
{% if 'cmha_host.ask' not in salt %}{% include 'cmha/outdated.jinja' %}{% else %}
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.packages
{% if not cmha.alerts %}
  - cmha.no_alerts
{% else %}

# Pacemaker runs its alerts as hacluster.
cmha alert agent's directory:
  file.directory:
    - name: {{ data(salt['file.dirname'](cmha.alert.agent)) }}
    - user: root
    - group: root
    - mode: '0755'
    - makedirs: true
    - require:
      - sls: cmha.packages

cmha alert agent:
  file.managed:
    - name: {{ data(cmha.alert.agent) }}
    - source: salt://cmha/files/alert.sh
    - user: root
    - group: root
    - mode: '0755'
    - check_cmd: sh -n
    - require:
      - file: cmha alert agent's directory

cmha spool:
  file.directory:
    - name: {{ data(salt['file.dirname'](cmha.alert.spool)) }}
    - user: root
    - group: root
    - mode: '0755'
    - makedirs: true
    - require:
      - sls: cmha.packages

cmha alert spool:
  file.directory:
    - name: {{ data(cmha.alert.spool) }}
    # Pacemaker's package brings these two: in a test run on a bare host nobody has heard of them.
{% if salt['user.info']('hacluster') or not opts.test %}
    - user: hacluster
    - group: haclient
{% endif %}
    - mode: '0750'
    - require:
      - file: cmha spool

cmha alert beacon:
  cmha_minion_beacon.present:
    - name: cmha_alerts
    - settings:
        site: {{ data(cmha.site) }}
        pair: {{ data(cmha.pair) }}
        spool: {{ data(cmha.alert.spool) }}
        interval: 2
    - require:
      - file: cmha alert spool

cmha watch beacon:
  cmha_minion_beacon.present:
    - name: cmha_watch
    - settings:
        resource: {{ data(cmha.resource) }}
        service: {{ data(cmha.service) }}
        port: {{ data(cmha.port) }}
        started: {{ data(cmha.timeouts.started) }}
{% if cmha.role == 'agent' and cmha.get('shared_directories') %}
        directories: {{ data(cmha.shared_directories) }}
{% endif %}
        spool: {{ data(cmha.alert.spool) }}
        interval: 20
    - require:
      - file: cmha alert spool
{% endif %}
{% endif %}
{% endif %}
