# For the Hadoop hosts: points each agent that names a CMS host at the load balancer, and restarts that agent.
# Change the balancer's name, and list each name and address that your agents may have for a CMS host.
# Apply it to one host first: see step 2 of docs/one-server.md.
{% set balancer = 'cms.example.com' %}
{% set servers = ['cms1.example.com', 'cms1', '10.1.0.11', 'cms2.example.com', 'cms2', '10.1.0.12'] %}
{% set names = servers + (['localhost', '127.0.0.1'] if grains.id in servers else []) %}

{% if grains.id in salt['pillar.get']('cmha:pairs:mgmt:nodes', {}) %}
agent belongs to Pacemaker:
  test.nop
{% else %}
agent names the balancer:
  file.replace:
    - name: /etc/cloudera-scm-agent/config.ini
    - pattern: '(?i)^server_host\s*[=:]\s*({{ names | map("regex_escape") | join("|") }})(?=\s|$)'
    - repl: server_host={{ balancer }}
    - ignore_if_missing: true
  cmd.run:
    - name: systemctl try-restart cloudera-scm-agent
    - onchanges:
      - file: agent names the balancer
{% endif %}
