#!jinja|yaml
# Guide, "Setting up Corosync": corosync.conf for the version that is installed; and the key.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.packages
{% if cmha.get('gets_key') %}
  - cmha.shared_key
{% endif %}
{% set refusal = salt['cmha_host.ask']('cmha_takeover.refusal', cmha) %}
{% if refusal %}
# For who applies this file by itself. A test run goes on, to show the changes.
cmha corosync.conf is refused:
{% if opts.test %}
  test.show_notification:
    - text: {{ data(refusal) }}
{% else %}
  test.fail_without_changes:
    - comment: {{ data(refusal) }}
    - require_in:
      - file: cmha corosync.conf
{% if cmha.authenticated or cmha.key_size %}
      - cmha_corosync: cmha corosync key
{% endif %}
{% endif %}
{% endif %}
{% if cmha.corosync.logging.logfile is defined %}
# Corosync doesn't start when this directory is missing.
cmha log directory:
  file.directory:
    - name: {{ data(salt['file.dirname'](cmha.corosync.logging.logfile)) }}
    - makedirs: true
    - require:
      - sls: cmha.packages
    - require_in:
      - file: cmha corosync.conf
{% endif %}
{% if cmha.log_rule is defined %}
cmha log is rotated:
  cmha_corosync.rotated:
    - name: {{ data(cmha.log_rule) }}
    - logging: {{ data(cmha.corosync.logging) }}
    - require:
      - sls: cmha.packages
{% endif %}
{% if cmha.major >= 3 and (not opts.test or salt['file.directory_exists']('/etc/corosync')) %}
# The check of corosync.conf needs it, and from Corosync 3.1.10 on only the first start makes it. Older packages
# bring it, so a test run on a bare host can't tell.
cmha corosync state directory:
  file.directory:
    - name: /var/lib/corosync
    - require:
      - sls: cmha.packages
    - require_in:
      - file: cmha corosync.conf
{% endif %}
{% if salt['file.directory_exists'](cmha.corosync.logging.logfile | default('')) %}
{% set reason = 'pillar cmha:…:corosync:logging:logfile: ' ~ cmha.corosync.logging.logfile ~ ' is a directory on '
    ~ cmha.node.id ~ '; name a file' %}
cmha log file is a directory:
  test.fail_without_changes:
    - name: {{ data(reason if opts.test else cmha.corosync.logging.logfile) }}
    - comment: {{ data(reason) }}
    - require_in:
      - file: cmha corosync.conf
{% endif %}
{% if cmha.authenticated or cmha.key_size %}
# Before corosync.conf, whose check reads it.
cmha corosync key:
  cmha_corosync.authkey:
    - name: {{ data(cmha.key_file) }}
    - needed: {{ data(cmha.authenticated and not cmha.get('gets_key')) }}
    - require:
      - sls: cmha.packages
{% if cmha.get('gets_key') %}
      - sls: cmha.shared_key
{% endif %}
    - require_in:
      - file: cmha corosync.conf
{% endif %}
{% if cmha.get('awaits_key') %}
cmha corosync has no key:
  test.show_notification:
    - text: >-
        Corosync's traffic isn't authenticated. To create a key while {{ cmha.resource }} keeps running, run:
        {{ cmha.orchestrate }}. Without a master, set cmha:corosync:authkey in pillar; see
        docs/salt-setups.md.
{% endif %}
{% set contents = salt['cmha_host.ask']('cmha_conf.text', cmha) %}
cmha corosync.conf:
  file.managed:
    - name: /etc/corosync/corosync.conf
    - contents: {{ data(contents) }}
    - user: root
    - group: root
    - mode: '0644'
    - makedirs: true
{% if cmha.conf_check %}
    - check_cmd: {{ data(cmha.conf_check) }}
{% endif %}
{% if salt['cmha_host.ask']('cmha_corosync.shows_key') %}
# The file that is there has a secret in it, which no diff may show and no copy may keep.
    - show_changes: false
{% else %}
    - backup: minion
{% if salt['cmha_host.ask']('cmha_conf.shows_key', contents) %}
    - show_changes: false
{% endif %}
{% endif %}
    - require:
      - sls: cmha.packages
{% if salt['cmha_host.ask']('cmha_conf.in_use') %}
cmha corosync.conf waits for the next start:
  test.show_notification:
    - text: >-
        Corosync on {{ cmha.node.name }} was not restarted: that would stop {{ cmha.resource }}. It
        keeps its old configuration; the changes take effect at its next start.
    - onchanges:
      - file: cmha corosync.conf
{% if cmha.key_size %}
      - cmha_corosync: cmha corosync key
{% endif %}
{% endif %}
{% endif %}
