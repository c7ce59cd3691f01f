#!jinja|yaml
# Takes a host out of its cluster, after the cluster was stopped: salt-run cmha.clean does both, in order.
# Its files are set aside, not deleted. The service keeps running where it runs; it starts at boot again
# on the host that keeps it (pillar cmha_clean:keep), and on no other.
{% if 'cmha_host.ask' not in salt %}{% include 'cmha/outdated.jinja' %}{% else %}
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.no_alerts
  - cmha.no_boot
  - cmha.no_guard
  - cmha.no_heal
  - cmha.no_hold
  - cmha.no_sbd
  - cmha.no_vote

cmha cluster is stopped before:
  cmha_corosync.stopped:
    - require_in:
      - sls: cmha.no_alerts
{% if salt['file.file_exists']('/etc/systemd/system/sbd.service.d/cmha.conf') %}
      - sls: cmha.no_sbd
{% endif %}
{% if salt['file.file_exists']('/usr/lib/cmha/heal') %}
      - service: cmha no healer
{% endif %}
{% if salt['file.file_exists']('/usr/lib/cmha/vote') %}
      - service: cmha no vote
{% endif %}
{% if cmha.get('guard_files') %}
      - file: cmha no start guard
{% endif %}
{% if cmha.get('hold_files') %}
      - file: cmha no report of a stop by hand
{% endif %}

cmha cluster is forgotten:
  cmha_corosync.forgotten:
    - key_file: {{ data(cmha.key_file) }}
    - require:
      - cmha_corosync: cmha cluster is stopped before
{% for rule in cmha.rules %}
cmha no firewall {{ rule.id }}:
  cmha_packet_filter.absent:
    - backend: {{ data(cmha.firewall.backend) }}
    - rule: {{ data(rule) }}
    - require:
      - cmha_corosync: cmha cluster is stopped before
    - require_in:
      - cmha_packet_filter: cmha no firewall at boot
{% endfor %}
{% if cmha.rules %}
cmha no firewall at boot:
  cmha_packet_filter.not_kept:
    - backend: {{ data(cmha.firewall.backend) }}
    - rules: {{ data(cmha.rules) }}
    - save: {{ data(cmha.firewall.save) }}
    - saved: {{ data(cmha.iptables_saved) }}
{% endif %}
cmha no ocf agent:
  file.absent:
    - name: {{ cmha.ocf_root }}/resource.d/cm/{{ cmha.role }}
    - require:
      - cmha_corosync: cmha cluster is stopped before
cmha no passwords of fence devices:
  file.absent:
    - name: {{ data(cmha.fence_passwords) }}
    - require:
      - cmha_corosync: cmha cluster is stopped before
{% set of_fencing = ['/usr/sbin/fence_cmha_manual', '/var/lib/cmha-qnetd.json'] + cmha.fence_wrappers | default([]) %}
{% for path in cmha.unattended.values() | list + of_fencing + ([cmha.log_rule] if cmha.log_rule is defined else []) %}
cmha no {{ path }}:
  file.absent:
    - name: {{ data(path) }}
    - require:
      - cmha_corosync: cmha cluster is stopped before
{% endfor %}
{% for daemon in cmha.daemons | reverse %}
cmha no {{ daemon }} at boot:
  cmha_daemons.not_at_boot:
    - name: {{ data(daemon) }}
    - may_be_missing: true
    - require:
      - cmha_corosync: cmha cluster is stopped before
    - require_in:
      - sls: cmha.no_boot
{% endfor %}
{% set mounts = salt['cmha_host.ask']('cmha_needs.mounts', cmha) %}
{% if mounts %}
# Without its mount, a directory is empty and local, and the service would start on it.
cmha {{ cmha.service }} needs its mounts:
  file.managed:
    - name: {{ data('/etc/systemd/system/' ~ cmha.service ~ '.service.d/cmha-mounts.conf') }}
    - contents: {{ data(['# Written by Salt (cmha.clean)', '[Unit]'] + mounts) }}
    - mode: '0644'
    - dir_mode: '0755'
    - makedirs: true
    - require:
      - cmha_corosync: cmha cluster is stopped before
  cmd.run:
    - name: systemctl daemon-reload
    - onchanges:
      - file: cmha {{ cmha.service }} needs its mounts
{% endif %}
{% for service in [cmha.service] + cmha.get('supervisors', []) %}
cmha {{ service }} at boot:
{% if salt['pillar.get']('cmha_clean:keep') == cmha.node.id %}
  cmha_daemons.at_boot:
{% else %}
  cmha_daemons.not_at_boot:
{% endif %}
    - name: {{ data(service) }}
    - require:
      - cmha_corosync: cmha cluster is stopped before
{% endfor %}
{% endif %}
{% endif %}
