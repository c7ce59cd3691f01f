cms1:
  cmha.autostart:
    cmha START=yes:
      file.replace: {name: /etc/sysconfig/corosync}
  cmha.clean:
    cmha no /etc/apt/apt.conf.d/52cmha: isn't there
    cmha no /etc/needrestart/conf.d/cmha.conf: isn't there
    cmha no firewall INPUT cms1:
      cmha_packet_filter.absent: {backend: nftables}
    cmha no firewall INPUT cms2:
      cmha_packet_filter.absent: {backend: nftables}
    cmha no firewall OUTPUT cms1:
      cmha_packet_filter.absent: {backend: nftables}
    cmha no firewall OUTPUT cms2:
      cmha_packet_filter.absent: {backend: nftables}
    cmha no firewall at boot:
      cmha_packet_filter.not_kept:
        backend: nftables
        saved:
          ipv4: /etc/sysconfig/iptables
          ipv6: /etc/sysconfig/ip6tables
          loaded_by: [iptables, ip6tables]
          package: iptables-services
          plugin: isn't there
  cmha.firewall:
    cmha firewall INPUT cms1:
      cmha_packet_filter.allowed: {backend: nftables}
    cmha firewall INPUT cms2:
      cmha_packet_filter.allowed: {backend: nftables}
    cmha firewall OUTPUT cms1:
      cmha_packet_filter.allowed: {backend: nftables}
    cmha firewall OUTPUT cms2:
      cmha_packet_filter.allowed: {backend: nftables}
    cmha firewall at boot:
      cmha_packet_filter.kept:
        backend: nftables
        saved:
          ipv4: /etc/sysconfig/iptables
          ipv6: /etc/sysconfig/ip6tables
          loaded_by: [iptables, ip6tables]
          package: iptables-services
          plugin: isn't there
  cmha.packages:
    cmha crmsh repository:
      pkgrepo.managed:
        baseurl: https://mirror.example.com/crmsh
        name: crmsh
        require:
        - {sls: cmha.identity}
        require_in:
        - {cmha_daemons: cmha packages}
    cmha packages:
      cmha_daemons.installed:
        pkgs: [corosync, pacemaker, crmsh, nftables]
  cmha.upgrades:
    cmha no automatic upgrade:
      cmha_daemons.upgraded_by_people:
        instead_of: null
        name: /etc/dnf/automatic.conf
        option: excludepkgs
        packages: [corosync*, pacemaker*, sbd, libqb, libknet1*, cloudera-manager-*]
        require:
        - {sls: cmha.identity}
        require_in:
        - {cmha_daemons: cmha packages}
    cmha no unattended restart: isn't there
    cmha no unattended upgrade: isn't there
mgmt1:
  cmha.autostart:
    cmha START=yes:
      file.replace: {name: /etc/sysconfig/corosync}
  cmha.clean:
    cmha no /etc/apt/apt.conf.d/52cmha: isn't there
    cmha no /etc/needrestart/conf.d/cmha.conf: isn't there
    cmha no firewall INPUT mgmt1:
      cmha_packet_filter.absent: {backend: nftables}
    cmha no firewall INPUT mgmt2:
      cmha_packet_filter.absent: {backend: nftables}
    cmha no firewall OUTPUT mgmt1:
      cmha_packet_filter.absent: {backend: nftables}
    cmha no firewall OUTPUT mgmt2:
      cmha_packet_filter.absent: {backend: nftables}
    cmha no firewall at boot:
      cmha_packet_filter.not_kept:
        backend: nftables
        saved:
          ipv4: /etc/sysconfig/iptables
          ipv6: /etc/sysconfig/ip6tables
          loaded_by: [iptables, ip6tables]
          package: iptables-services
          plugin: isn't there
  cmha.firewall:
    cmha firewall INPUT mgmt1:
      cmha_packet_filter.allowed: {backend: nftables}
    cmha firewall INPUT mgmt2:
      cmha_packet_filter.allowed: {backend: nftables}
    cmha firewall OUTPUT mgmt1:
      cmha_packet_filter.allowed: {backend: nftables}
    cmha firewall OUTPUT mgmt2:
      cmha_packet_filter.allowed: {backend: nftables}
    cmha firewall at boot:
      cmha_packet_filter.kept:
        backend: nftables
        saved:
          ipv4: /etc/sysconfig/iptables
          ipv6: /etc/sysconfig/ip6tables
          loaded_by: [iptables, ip6tables]
          package: iptables-services
          plugin: isn't there
  cmha.packages:
    cmha crmsh repository:
      pkgrepo.managed:
        baseurl: https://mirror.example.com/crmsh
        name: crmsh
        require:
        - {sls: cmha.identity}
        require_in:
        - {cmha_daemons: cmha packages}
    cmha packages:
      cmha_daemons.installed:
        pkgs: [corosync, pacemaker, crmsh, nftables]
  cmha.upgrades:
    cmha no automatic upgrade:
      cmha_daemons.upgraded_by_people:
        instead_of: null
        name: /etc/dnf/automatic.conf
        option: excludepkgs
        packages: [corosync*, pacemaker*, sbd, libqb, libknet1*, cloudera-manager-*]
        require:
        - {sls: cmha.identity}
        require_in:
        - {cmha_daemons: cmha packages}
    cmha no unattended restart: isn't there
    cmha no unattended upgrade: isn't there
