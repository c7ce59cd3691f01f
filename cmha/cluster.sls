#!jinja|yaml
# Guide, "Change the Pacemaker cluster configuration" and "Add … as a … resource": one transaction, on one
# host of the pair. It reaches the other by itself.
{% if 'cmha_host.ask' not in salt %}{% include 'cmha/outdated.jinja' %}{% else %}
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

{% set refusal = salt['cmha_host.ask']('cmha_takeover.refusal', cmha) %}
{% if refusal %}
# For who applies this file by itself. A test run goes on, to show the changes.
cmha cluster is refused:
{% if opts.test %}
  test.show_notification:
    - text: {{ data(refusal) }}
{% else %}
  test.fail_without_changes:
    - comment: {{ data(refusal) }}
    - require_in:
      - crm: cmha cluster
{% endif %}
{% endif %}
cmha cluster:
  crm.configured:
    - name: {{ data(cmha.cluster_name) }}
    - nodes: {{ data(cmha.nodes | map(attribute='name') | list) }}
    - serves: {{ data(cmha.serves) }}
{% for section, objects in cmha.pacemaker.items() if objects %}
    - {{ section }}: {{ data(objects) }}
{% endfor %}
{% endif %}
{% endif %}
