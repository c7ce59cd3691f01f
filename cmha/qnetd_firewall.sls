#!jinja|yaml
# No step of the guide: the third host's firewalld or ufw lets a pair's nodes in. The orchestration names them in
# cmha_qnetd_clients. Any other packet filter is the administrator's.
{% set has_firewalld = salt['cmd.has_exec']('firewall-cmd')
    and salt['cmd.retcode']('firewall-cmd --state', ignore_retcode=True) == 0 %}
{% set has_ufw = salt['cmd.has_exec']('ufw')
    and 'Status: active' in salt['cmd.run_stdout']('ufw status', ignore_retcode=True) %}
{% for address in pillar.get('cmha_qnetd_clients', []) %}
{% if has_firewalld %}
{% set rule = 'rule family=ipv%d source address=%s port port=5403 protocol=tcp accept' % (6 if ':' in address else 4, address) %}
{% for option in ('', '--permanent') %}

"cmha qnetd lets {{ address }} in {{ option }}":
  cmd.run:
    - name: firewall-cmd {{ option }} --add-rich-rule '{{ rule }}'
    - unless: firewall-cmd {{ option }} --query-rich-rule '{{ rule }}'
{% endfor %}
{% elif has_ufw %}

"cmha qnetd lets {{ address }} in":
  cmd.run:
    - name: ufw allow from {{ address }} to any port 5403 proto tcp
    - unless: ufw show added | grep -qxF 'ufw allow from {{ address }} to any port 5403 proto tcp'
{% endif %}
{% endfor %}

cmha qnetd firewall:
  test.nop: []
