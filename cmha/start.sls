#!jinja|yaml
# Guide, "Restart Corosync … for the new configuration to take effect" and "Make sure that Pacemaker is
# started … crm reports two nodes". The only file that starts the cluster; both hosts of a pair run it
# at the same time, since each waits for the other.
{% if 'cmha_host.ask' not in salt %}{% include 'cmha/outdated.jinja' %}{% else %}
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{# Both are certain to suit corosync.conf only now #}
{% set sbd = 'cmha.sbd' if cmha.fencing.sbd else 'cmha.no_sbd' if cmha.get('sbd_can_go') else none %}
{% if sbd %}

include:
  - {{ sbd }}
{% endif %}

cmha packaged cluster:
  cmha_corosync.packaged_cluster_absent:
    - name: {{ data(cmha.cluster_name) }}
    - nodes: {{ data(cmha.nodes) }}

{% if cmha.wants_certificate %}

cmha certificate for the quorum device:
  cmha_qdevice.certified:
    - name: {{ data(cmha.cluster_name) }}
    - made: {{ data(cmha.qnetd is not none) }}
    - require_in:
      - cmha_daemons: cmha corosync runs
{% endif %}
{% if cmha.fence_devices %}

cmha passwords before the start:
  cmha_fencing.passwords_present:
    - name: {{ data(cmha.cluster_name) }}
    - require:
      - cmha_corosync: cmha packaged cluster
    - require_in:
      - cmha_daemons: cmha corosync runs
{% endif %}
{% for daemon in cmha.daemons %}
{% if loop.index == 2 %}

# Also before the quorum device: alone, this host could take the vote from a peer that runs the service
cmha both nodes have joined:
  crm.joined:
    - name: {{ data(cmha.cluster_name) }}
    - nodes: {{ data(cmha.nodes) }}
    - timeout: {{ data(cmha.timeouts.online) }}
    - require:
      - cmha_daemons: cmha {{ loop.previtem }} runs
{% endif %}

cmha {{ daemon }} runs:
  cmha_daemons.running:
    - name: {{ data(daemon) }}
    - require:
{% if loop.first %}
      - cmha_corosync: cmha packaged cluster
{% if sbd %}
      - sls: {{ sbd }}
{% endif %}
{% elif loop.index == 2 %}
      - crm: cmha both nodes have joined
{% else %}
      - cmha_daemons: cmha {{ loop.previtem }} runs
{% endif %}
{% endfor %}

cmha two nodes online:
  crm.online:
    - name: {{ data(cmha.cluster_name) }}
    - nodes: {{ data(cmha.nodes) }}
    - timeout: {{ data(cmha.timeouts.online) }}
    - require:
{% for daemon in cmha.daemons %}
      - cmha_daemons: cmha {{ daemon }} runs
{% endfor %}

cmha corosync.conf is applied:
  cmha_corosync.applied:
    - name: {{ data(cmha.cluster_name) }}
    # what runs already may wait for a restart
    - onchanges:
      - cmha_daemons: cmha corosync runs
    - require:
      - crm: cmha two nodes online
{% endif %}
{% endif %}
