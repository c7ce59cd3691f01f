#!jinja|yaml
# All that a host needs before its cluster starts, but corosync.conf. Starts nothing, restarts nothing.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.identity
  - cmha.upgrades
  - cmha.packages
  - cmha.autostart
{% if cmha.get('keeps_vote') %}
  - cmha.vote
{% else %}
  - cmha.no_vote
{% endif %}
{% if cmha.fencing.sbd %}
  - cmha.sbd
{% endif %}
  - cmha.manual_fencing
  - cmha.boot
  - cmha.firewall
{# Before the guard, which would make the alert agent's directory: a test run can't foresee that #}
  - cmha.alerts
{# The resource agents ask the guard #}
{% if cmha.get('guard') %}
  - cmha.guard
{% elif cmha.get('guard_files') %}
  - cmha.no_guard
{% endif %}
{% if cmha.role == 'agent' %}
  - cmha.agent
{% elif cmha.pacemaker.primitives[cmha.resource].agent == 'ocf:cm:server' %}
  - cmha.server
{% endif %}
  - cmha.resource
{% if cmha.get('healer') %}
  - cmha.heal
{% elif cmha.get('self_heal') is sameas false %}
  - cmha.no_heal
{% endif %}
{% if cmha.get('hold') %}
  - cmha.hold
{% elif cmha.get('hold_files') %}
  - cmha.no_hold
{% endif %}
{% endif %}
