#!jinja|yaml
# The passwords of fence devices, when both hosts have seen that they are right: a program for each, which root
# alone may read. Pacemaker shows and logs what it is told itself.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

cmha passwords of fence devices:
  cmha_fencing.passwords_kept:
    - name: {{ data(cmha.cluster_name) }}
{% endif %}
