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
        saved: {ipv4: isn't there, ipv6: isn't there, loaded_by: isn't there, package: isn't there, plugin: isn't
            there}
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
        saved: {ipv4: isn't there, ipv6: isn't there, loaded_by: isn't there, package: isn't there, plugin: isn't
            there}
  cmha.packages:
    cmha packages:
      cmha_daemons.installed:
        pkgs: [corosync, pacemaker, crmsh, nftables]
  cmha.upgrades: isn't there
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
        saved: {ipv4: isn't there, ipv6: isn't there, loaded_by: isn't there, package: isn't there, plugin: isn't
            there}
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
        saved: {ipv4: isn't there, ipv6: isn't there, loaded_by: isn't there, package: isn't there, plugin: isn't
            there}
  cmha.packages:
    cmha packages:
      cmha_daemons.installed:
        pkgs: [corosync, pacemaker, crmsh, nftables]
  cmha.upgrades: isn't there
