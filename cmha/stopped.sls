#!jinja|yaml
# The cluster doesn't run here, and highstate doesn't start it. Guide: after a crash, "determine the cause
# of the restart before manually starting these processes".
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

cmha cluster is stopped:
  test.show_notification:
    - text: >-
        The cluster {{ cmha.cluster_name }} does not run on {{ cmha.node.name }}, and highstate does not
        start it. On the master, "salt-run cmha.recover site={{ cmha.site }}" shows what is known about the
        cause, and how to recover. If the cluster has never run, build it with:
        {{ cmha.orchestrate }}
{% endif %}
