#!jinja|yaml
# No step of the guide: unattended-upgrades, dnf-automatic or yum-cron installs packages at night, and
# needrestart restarts what uses them, on both hosts of a pair. They leave the cluster and Cloudera Manager to the
# orchestration and to people.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.identity
  - cmha.packages
{% if cmha.automatic %}

cmha no automatic upgrade:
  cmha_daemons.upgraded_by_people:
    - name: {{ data(cmha.automatic.settings) }}
    - option: {{ data(cmha.automatic.option) }}
    - instead_of: {{ data(cmha.automatic.instead_of) }}
    - packages: [corosync*, pacemaker*, sbd, libqb, libknet1*, cloudera-manager-*]
    - require:
      - sls: cmha.identity
    - require_in:
      - cmha_daemons: cmha packages
{% endif %}
{% if cmha.unattended %}

cmha no unattended upgrade:
  file.managed:
    - name: {{ data(cmha.unattended.upgrades) }}
    - contents: |
        // Kept by Salt, cmha: an upgrade of these restarts them. See docs/operations.md
        Unattended-Upgrade::Package-Blacklist { "^corosync"; "^pacemaker"; "^sbd$"; "^cloudera-manager-";
          "^lib(cfg|cmap|corosync-common|cpg|knet|nozzle|qb|quorum|sam|votequorum)[0-9]";
          "^lib(cib|crm[a-z]*|lrmd|pacemaker|pe-rules|pe-status|stonithd)[0-9]"; };
    - user: root
    - group: root
    - mode: '0644'
    - makedirs: true
    - require:
      - sls: cmha.identity
    - require_in:
      - cmha_daemons: cmha packages

cmha no unattended restart:
  file.managed:
    - name: {{ data(cmha.unattended.restarts) }}
    - contents: |
        # Kept by Salt, cmha: not after an upgrade of a library. See docs/operations.md
        $nrconf{override_rc}{qr(^(corosync|pacemaker|sbd|cloudera-scm-))} = 0;
    - user: root
    - group: root
    - mode: '0644'
    - makedirs: true
    - require:
      - sls: cmha.identity
    - require_in:
      - cmha_daemons: cmha packages
{% endif %}
{% endif %}
