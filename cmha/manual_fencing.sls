#!jinja|yaml
# Not in the guide: the agent of a pair that can't fence. Every pair has it, since the orchestration also falls
# back on it while it takes SBD away.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.identity

cmha agent for manual fencing:
  file.managed:
    - name: /usr/sbin/fence_cmha_manual
    - source: salt://cmha/files/fence_cmha_manual
    - user: root
    - group: root
    - mode: '0755'
    - require:
      - sls: cmha.identity
{% endif %}
