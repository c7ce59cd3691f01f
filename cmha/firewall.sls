#!jinja|yaml
# Guide, "Firewall configuration": UDP 5404 and 5405, in and out.
{% if 'cmha_host.ask' not in salt %}{% include 'cmha/outdated.jinja' %}{% else %}
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.packages
{% for rule in cmha.rules %}
cmha firewall {{ rule.id }}:
  cmha_packet_filter.allowed:
    - backend: {{ data(cmha.firewall.backend) }}
    - rule: {{ data(rule) }}
    - require:
      - sls: cmha.packages
    - require_in:
      - cmha_packet_filter: cmha firewall at boot
{% endfor %}
{% if cmha.rules %}
cmha firewall at boot:
  cmha_packet_filter.kept:
    - backend: {{ data(cmha.firewall.backend) }}
    - rules: {{ data(cmha.rules) }}
    - save: {{ data(cmha.firewall.save) }}
    - saved: {{ data(cmha.iptables_saved) }}
{% endif %}
{% endif %}
{% endif %}
