#!jinja|yaml
# Takes away what cmha.sbd has brought, but its package. For a host whose cluster doesn't count on SBD: Pacemaker
# would end itself at its next start. An SBD that runs stops with Corosync.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{% if salt['file.file_exists']('/etc/systemd/system/sbd.service.d/cmha.conf') %}

{% for service in ('sbd', 'cmha-reset') %}
cmha no {{ service }} at boot:
  cmha_daemons.not_at_boot:
    - name: {{ service }}
    - may_be_missing: true
    - require_in:
      - file: cmha no files for SBD
{% endfor %}

cmha no files for SBD:
  file.absent:
    - names: {{ data(cmha.sbd_files | list + ['/var/lib/cmha-quorum-1']) }}

cmha systemd forgets the files for SBD:
  cmha_daemons.known:
    - name: sbd
    - require:
      - file: cmha no files for SBD
{% endif %}
{% endif %}
