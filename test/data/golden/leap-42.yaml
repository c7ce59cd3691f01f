cms1:
  cmha.autostart:
    cmha START=yes:
      file.replace: {name: /etc/sysconfig/corosync}
  cmha.clean:
    cmha no /etc/apt/apt.conf.d/52cmha: isn't there
    cmha no /etc/needrestart/conf.d/cmha.conf: isn't there
    cmha no firewall at boot:
      cmha_packet_filter.not_kept:
        saved: {ipv4: isn't there, ipv6: isn't there, loaded_by: isn't there, package: isn't there, plugin: isn't
            there}
  cmha.corosync:
    cmha corosync state directory: isn't there
    cmha corosync.conf:
      file.managed: {check_cmd: sh -c 'corosync -h 2>&1 | grep -q -e " -t " || exit 0; COROSYNC_MAIN_CONFIG_FILE="$0"
          exec corosync -t'}
  cmha.firewall:
    cmha firewall at boot:
      cmha_packet_filter.kept:
        saved: {ipv4: isn't there, ipv6: isn't there, loaded_by: isn't there, package: isn't there, plugin: isn't
            there}
  cmha.packages:
    cmha packages:
      cmha_daemons.installed:
        pkgs: [corosync, pacemaker, crmsh, iptables]
  cmha.upgrades: isn't there
mgmt1:
  cmha.autostart:
    cmha START=yes:
      file.replace: {name: /etc/sysconfig/corosync}
  cmha.clean:
    cmha no /etc/apt/apt.conf.d/52cmha: isn't there
    cmha no /etc/needrestart/conf.d/cmha.conf: isn't there
    cmha no firewall at boot:
      cmha_packet_filter.not_kept:
        saved: {ipv4: isn't there, ipv6: isn't there, loaded_by: isn't there, package: isn't there, plugin: isn't
            there}
  cmha.corosync:
    cmha corosync state directory: isn't there
    cmha corosync.conf:
      file.managed: {check_cmd: sh -c 'corosync -h 2>&1 | grep -q -e " -t " || exit 0; COROSYNC_MAIN_CONFIG_FILE="$0"
          exec corosync -t'}
  cmha.firewall:
    cmha firewall at boot:
      cmha_packet_filter.kept:
        saved: {ipv4: isn't there, ipv6: isn't there, loaded_by: isn't there, package: isn't there, plugin: isn't
            there}
  cmha.packages:
    cmha packages:
      cmha_daemons.installed:
        pkgs: [corosync, pacemaker, crmsh, iptables]
  cmha.upgrades: isn't there
