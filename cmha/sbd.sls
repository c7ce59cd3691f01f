#!jinja|yaml
# Not in the guide: SBD, which ends its host when that was fenced by a disk, or has lost its quorum. It starts and
# stops with Corosync, so nothing here starts it, and a cluster that runs gets it at its next start.
{% if 'cmha_host.ask' not in salt %}{% include 'cmha/outdated.jinja' %}{% else %}
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{% set sbd, agent = cmha.fencing.sbd, cmha.pacemaker.primitives[cmha.resource].agent %}

include:
  - cmha.packages
{% if sbd %}
{# With the old corosync.conf, a host that boots would be reset when its peer is lost. cmha.start does the rest. #}
{% set waits = salt['cmha_host.ask']('cmha_highstate.corosync_files', cmha) != 'cmha.corosync' %}

# First of all: where SBD can't run, its package alone would keep Corosync from starting.
cmha SBD can run here:
  cmha_sbd.can_run:
    - name: {{ data(cmha.cluster_name) }}
    - wanted: {{ data(sbd) }}
    - require:
      - sls: cmha.packages

cmha SBD's packages:
  cmha_daemons.installed:
    - pkgs: {{ data(cmha.sbd_packages) }}
    - daemons: {{ data(cmha.daemons + ['sbd']) }}
    - require:
      - cmha_sbd: cmha SBD can run here
{% if sbd.disks %}

cmha SBD's disks:
  cmha_sbd.disks_prepared:
    - name: {{ data(cmha.cluster_name) }}
    - wanted: {{ data(sbd) }}
    - here: {{ data(cmha.node == cmha.nodes[0]) }}
    - require:
      - cmha_daemons: cmha SBD's packages
    - require_in:
      - cmha_sbd: cmha SBD's settings
{% endif %}
{% for path, source in cmha.sbd_files.items() %}

cmha {{ path }}:
  file.managed:
    - name: {{ data(path) }}
    - source: salt://cmha/files/sbd/{{ source }}
{% if '.' in source %}
    - template: jinja
    - context: {{ data(dict(sbd.unit, agent=agent, daemons=cmha.daemons, iptables=cmha.iptables_commands)) }}
{% endif %}
    - user: root
    - group: root
    - mode: '0644'
    - dir_mode: '0755'
    - makedirs: true
    - require:
      - cmha_daemons: cmha SBD's packages
    - require_in:
      - cmha_daemons: cmha SBD is known as its files say
{% endfor %}

cmha SBD is known as its files say:
  cmha_daemons.known:
    - names: [sbd, cmha-quorum]

# A shell goes on with the script that it has started with. This restart touches neither SBD nor the cluster.
cmha quorum is followed by the new script:
  cmd.run:
    - name: systemctl try-restart cmha-quorum.service
    - onlyif: systemctl --quiet is-active cmha-quorum.service
    - onchanges:
      - file: cmha /usr/lib/cmha/quorum
      - file: cmha /etc/systemd/system/cmha-quorum.service
    - require:
      - cmha_daemons: cmha SBD is known as its files say

cmha start after a reset:
  cmha_daemons.{{ 'at_boot' if sbd.starts_after_reset else 'not_at_boot' }}:
    - name: cmha-reset
    - from_package: true
    - require:
      - cmha_daemons: cmha SBD is known as its files say

cmha SBD's settings:
  cmha_sbd.configured:
    - name: {{ data(cmha.sbd_settings) }}
    - settings: {{ data(sbd.settings) }}
    - waits: {{ data(waits) }}
    - require:
      - cmha_daemons: cmha SBD is known as its files say
{% if not waits %}

cmha SBD starts with Corosync:
  cmha_daemons.at_boot:
    - name: sbd
    - from_package: true
    - require:
      - cmha_sbd: cmha SBD's settings
{% endif %}
{% endif %}
{% endif %}
{% endif %}
