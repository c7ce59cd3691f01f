#!jinja|yaml
# Not in the guide: SBD, which ends its host when that was fenced by a disk, or has lost its quorum. It starts and
# stops with Corosync, so nothing here starts it, and a cluster that runs gets it at its next start.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{% set sbd = cmha.fencing.sbd %}

include:
  - cmha.packages
{% if sbd %}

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
    - disks: {{ data(sbd.disks) }}
    - watchdog: {{ data(sbd.timeout) }}
    - here: {{ data(cmha.node == cmha.nodes[0]) }}
    - require:
      - cmha_daemons: cmha SBD's packages
    - require_in:
      - cmha_sbd: cmha SBD's settings
{% endif %}

cmha SBD's settings:
  cmha_sbd.configured:
    - name: {{ data(cmha.sbd_settings) }}
    - settings: {{ data(sbd.settings) }}
    - require:
      - cmha_daemons: cmha SBD's packages

cmha SBD starts with Corosync:
  cmha_daemons.at_boot:
    - name: sbd
    - from_package: true
    - require:
      - cmha_sbd: cmha SBD's settings
{% endif %}
{% endif %}
