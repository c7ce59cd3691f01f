#!jinja|yaml
# Highstate: safe at any time, on any host, on both at once. The cluster is configured where it runs, and
# not started where it doesn't. The orchestration makes the changes that both hosts must get at the same time.
{% if 'cmha_host.ask' not in salt %}{% include 'cmha/outdated.jinja' %}{% else %}
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.by_ssh is defined %}

cmha by salt-ssh:
  salt_ssh.applied:
    - name: cmha
    - files: salt://cmha
{% elif cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{% set course = salt['cmha_host.ask']('cmha_highstate.course', cmha) %}
{% if course.hangs is defined %}

# Its first state says so, too, and fails; those that depend on it aren't begun.
include:
  - cmha.host

cmha cluster hangs:
  test.fail_without_changes:
    - name: {{ data(course.hangs if opts.test else 'cmha cluster hangs') }}
    - comment: {{ data(course.hangs) }}
{% else %}

include:
  - cmha.host
  - {{ data(course.corosync) }}
{% if course.waits %}

cmha cluster waits for the orchestration:
  test.show_notification:
    - text: {{ data('The cluster stays as it is: ' ~ course.waits ~ '. To apply the change, run: ' ~ course.get('command', cmha.orchestrate)) }}
{% elif course.runs %}
  - cmha.cluster

extend:
  cmha cluster:
    crm:
      - require:
        - sls: cmha.identity
        - sls: {{ data(course.corosync) }}
        - sls: cmha.resource
{% elif not course.another %}
  - cmha.stopped
{% endif %}
{% if course.sbd_waits %}

exclude:
  - sls: cmha.sbd

cmha SBD waits for the orchestration:
  test.show_notification:
    - text: {{ data('SBD stays as it is: ' ~ course.sbd_waits ~ '. To set up SBD, run: ' ~ cmha.orchestrate) }}
{% endif %}
{% endif %}
{% endif %}
{% endif %}
