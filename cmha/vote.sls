#!jinja|yaml
# Not in the guide: the service cmha-vote, which starts and stops with Corosync, and keeps corosync-qdevice
# running. Without that daemon, a host loses its quorum as soon as its peer leaves.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.packages
{% for path in ('/usr/lib/cmha/vote', '/etc/systemd/system/cmha-vote.service') %}

cmha {{ path }}:
  file.managed:
    - name: {{ path }}
    - source: salt://cmha/files/vote/{{ path.split('/') | last }}
    - user: root
    - group: root
    - mode: '0644'
    - dir_mode: '0755'
    - makedirs: true
    - require:
      - sls: cmha.packages
    - require_in:
      - cmha_daemons: cmha vote is known as its files say
    - onchanges_in:
      - cmd: cmha vote is kept by the new script
{% endfor %}

cmha vote is known as its files say:
  cmha_daemons.known:
    - name: cmha-vote

cmha vote starts with Corosync:
  cmha_daemons.at_boot:
    - name: cmha-vote
    - from_package: true
    - require:
      - cmha_daemons: cmha vote is known as its files say

cmha vote is kept by the new script:
  cmd.run:
    - name: systemctl --job-mode=ignore-requirements try-restart cmha-vote.service
    - onlyif: systemctl --quiet is-active cmha-vote.service
    - require:
      - cmha_daemons: cmha vote starts with Corosync

# For a cluster that runs already. In this mode, systemd never starts Corosync for it.
cmha vote is kept:
  cmd.run:
    - name: systemctl --job-mode=ignore-requirements start cmha-vote.service
    - onlyif: systemctl --quiet is-active corosync.service && ! systemctl --quiet is-active cmha-vote.service
    - require:
      - cmd: cmha vote is kept by the new script
{% endif %}
