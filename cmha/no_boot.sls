#!jinja|yaml
# Takes away what start_on_boot: after_clean_shutdown has brought (cmha.boot).
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

cmha no start after a clean shutdown:
  cmha_daemons.not_at_boot:
    - name: cmha-boot
    - may_be_missing: true

cmha no lock of cmha-boot:
  file.absent:
    - name: /var/lock/subsys/cmha-boot
    - require:
      - cmha_daemons: cmha no start after a clean shutdown

cmha no mark of a clean shutdown:
  file.absent:
    - name: /var/lib/cmha
    - require:
      - cmha_daemons: cmha no start after a clean shutdown
{% for path in cmha.boot_files %}
cmha no {{ path }}:
  file.absent:
    - name: {{ data(path) }}
    - require:
      - file: cmha no mark of a clean shutdown
    - require_in:
      - cmha_daemons: cmha pacemaker is known without them
{% endfor %}
cmha pacemaker is known without them:
  cmha_daemons.known:
    - name: pacemaker
{% endif %}
