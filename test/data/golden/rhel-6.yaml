cms1:
  cmha.agent:
    cmha ocf agent:
      file.managed:
        context: {agent_stop: hard_stop_confirmed}
  cmha.autostart:
    cmha START=yes:
      file.replace: {name: /etc/sysconfig/corosync}
    cmha corosync-qdevice not at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: corosync-qdevice
        require:
        - {sls: cmha.packages}
    cmha corosync-qdevice.service not at boot: isn't there
  cmha.clean:
    cmha no /etc/apt/apt.conf.d/52cmha: isn't there
    cmha no /etc/needrestart/conf.d/cmha.conf: isn't there
    cmha no firewall INPUT cms1:
      cmha_packet_filter.absent:
        rule:
          match: {dports: '5404,5405'}
    cmha no firewall INPUT cms2:
      cmha_packet_filter.absent:
        rule:
          match: {dports: '5404,5405'}
    cmha no firewall OUTPUT cms1:
      cmha_packet_filter.absent:
        rule:
          match: {dports: '5404,5405'}
    cmha no firewall OUTPUT cms2:
      cmha_packet_filter.absent:
        rule:
          match: {dports: '5404,5405'}
    cmha no firewall at boot:
      cmha_packet_filter.not_kept:
        rules:
        - chain: INPUT
          family: ipv4
          id: INPUT cms1
          match: {dports: '5404,5405', proto: udp, source: 192.0.2.11}
        - chain: INPUT
          family: ipv4
          id: INPUT cms2
          match: {dports: '5404,5405', proto: udp, source: 192.0.2.12}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT cms1
          match: {destination: 192.0.2.11, dports: '5404,5405', proto: udp}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT cms2
          match: {destination: 192.0.2.12, dports: '5404,5405', proto: udp}
        saved:
          ipv4: /etc/sysconfig/iptables
          ipv6: /etc/sysconfig/ip6tables
          loaded_by: [iptables, ip6tables]
          package: iptables-services
          plugin: isn't there
  cmha.cluster:
    cmha cluster:
      crm.configured: {tags: isn't there}
  cmha.corosync:
    cmha corosync state directory: isn't there
    cmha corosync.conf:
      file.managed:
        check_cmd: isn't there
        contents: |
          # Written by Salt (cmha) on cms1; the source is the pillar of site east.
          compatibility: whitetank

          totem {
              secauth: on
              transport: udpu
              version: 2
              interface {
                  member {
                      memberaddr: 192.0.2.11
                  }
                  member {
                      memberaddr: 192.0.2.12
                  }
                  ringnumber: 0
                  bindnetaddr: 192.0.2.11
                  mcastport: 5405
              }
          }

          logging {
              debug: off
              fileline: off
              logfile: /var/log/cluster/corosync.log
              timestamp: on
              to_logfile: yes
              to_syslog: yes
              logger_subsys {
                  subsys: AMF
                  debug: off
              }
          }

          service {
              # Pacemaker runs as daemons of its own
              name: pacemaker
              ver: 1
          }
    cmha log is rotated:
      cmha_corosync.rotated:
        logging:
          logger_subsys:
            AMF: {debug: 'off'}
  cmha.firewall:
    cmha firewall INPUT cms1:
      cmha_packet_filter.allowed:
        rule:
          match: {dports: '5404,5405'}
    cmha firewall INPUT cms2:
      cmha_packet_filter.allowed:
        rule:
          match: {dports: '5404,5405'}
    cmha firewall OUTPUT cms1:
      cmha_packet_filter.allowed:
        rule:
          match: {dports: '5404,5405'}
    cmha firewall OUTPUT cms2:
      cmha_packet_filter.allowed:
        rule:
          match: {dports: '5404,5405'}
    cmha firewall at boot:
      cmha_packet_filter.kept:
        rules:
        - chain: INPUT
          family: ipv4
          id: INPUT cms1
          match: {dports: '5404,5405', proto: udp, source: 192.0.2.11}
        - chain: INPUT
          family: ipv4
          id: INPUT cms2
          match: {dports: '5404,5405', proto: udp, source: 192.0.2.12}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT cms1
          match: {destination: 192.0.2.11, dports: '5404,5405', proto: udp}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT cms2
          match: {destination: 192.0.2.12, dports: '5404,5405', proto: udp}
        saved:
          ipv4: /etc/sysconfig/iptables
          ipv6: /etc/sysconfig/ip6tables
          loaded_by: [iptables, ip6tables]
          package: iptables-services
          plugin: isn't there
  cmha.guard: isn't there
  cmha.hold: isn't there
  cmha.no_boot:
    cmha no /etc/init.d/cmha-boot:
      file.absent:
        name: /etc/init.d/cmha-boot
        require:
        - {file: cmha no mark of a clean shutdown}
        require_in:
        - {cmha_daemons: cmha pacemaker is known without them}
    cmha no /etc/systemd/system/cmha-boot.service: isn't there
    cmha no /etc/systemd/system/pacemaker.service.d/cmha.conf: isn't there
    cmha no /usr/lib/cmha/pacemaker-stopped: isn't there
  cmha.packages:
    cmha packages:
      cmha_daemons.installed:
        pkgs: [corosync, pacemaker, crmsh, iptables]
  cmha.upgrades:
    cmha no automatic upgrade:
      cmha_daemons.upgraded_by_people:
        instead_of: /etc/yum.conf
        name: /etc/yum/yum-cron.conf
        option: exclude
        packages: [corosync*, pacemaker*, sbd, libqb, libknet1*, cloudera-manager-*]
        require:
        - {sls: cmha.identity}
        require_in:
        - {cmha_daemons: cmha packages}
    cmha no unattended restart: isn't there
    cmha no unattended upgrade: isn't there
mgmt1:
  cmha.agent:
    cmha ocf agent:
      file.managed:
        context: {agent_stop: hard_stop_confirmed}
  cmha.autostart:
    cmha START=yes:
      file.replace: {name: /etc/sysconfig/corosync}
    cmha corosync-qdevice not at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: corosync-qdevice
        require:
        - {sls: cmha.packages}
    cmha corosync-qdevice.service not at boot: isn't there
  cmha.clean:
    cmha no /etc/apt/apt.conf.d/52cmha: isn't there
    cmha no /etc/needrestart/conf.d/cmha.conf: isn't there
    cmha no firewall INPUT mgmt1:
      cmha_packet_filter.absent:
        rule:
          match: {dports: '5404,5405'}
    cmha no firewall INPUT mgmt2:
      cmha_packet_filter.absent:
        rule:
          match: {dports: '5404,5405'}
    cmha no firewall OUTPUT mgmt1:
      cmha_packet_filter.absent:
        rule:
          match: {dports: '5404,5405'}
    cmha no firewall OUTPUT mgmt2:
      cmha_packet_filter.absent:
        rule:
          match: {dports: '5404,5405'}
    cmha no firewall at boot:
      cmha_packet_filter.not_kept:
        rules:
        - chain: INPUT
          family: ipv4
          id: INPUT mgmt1
          match: {dports: '5404,5405', proto: udp, source: 192.0.2.21}
        - chain: INPUT
          family: ipv4
          id: INPUT mgmt2
          match: {dports: '5404,5405', proto: udp, source: 192.0.2.22}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt1
          match: {destination: 192.0.2.21, dports: '5404,5405', proto: udp}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt2
          match: {destination: 192.0.2.22, dports: '5404,5405', proto: udp}
        saved:
          ipv4: /etc/sysconfig/iptables
          ipv6: /etc/sysconfig/ip6tables
          loaded_by: [iptables, ip6tables]
          package: iptables-services
          plugin: isn't there
  cmha.cluster:
    cmha cluster:
      crm.configured: {tags: isn't there}
  cmha.corosync:
    cmha corosync state directory: isn't there
    cmha corosync.conf:
      file.managed:
        check_cmd: isn't there
        contents: |
          # Written by Salt (cmha) on mgmt1; the source is the pillar of site east.
          compatibility: whitetank

          totem {
              secauth: on
              transport: udpu
              version: 2
              interface {
                  member {
                      memberaddr: 192.0.2.21
                  }
                  member {
                      memberaddr: 192.0.2.22
                  }
                  ringnumber: 0
                  bindnetaddr: 192.0.2.21
                  mcastport: 5405
              }
          }

          logging {
              debug: off
              fileline: off
              logfile: /var/log/cluster/corosync.log
              timestamp: on
              to_logfile: yes
              to_syslog: yes
              logger_subsys {
                  subsys: AMF
                  debug: off
              }
          }

          service {
              # Pacemaker runs as daemons of its own
              name: pacemaker
              ver: 1
          }
    cmha log is rotated:
      cmha_corosync.rotated:
        logging:
          logger_subsys:
            AMF: {debug: 'off'}
  cmha.firewall:
    cmha firewall INPUT mgmt1:
      cmha_packet_filter.allowed:
        rule:
          match: {dports: '5404,5405'}
    cmha firewall INPUT mgmt2:
      cmha_packet_filter.allowed:
        rule:
          match: {dports: '5404,5405'}
    cmha firewall OUTPUT mgmt1:
      cmha_packet_filter.allowed:
        rule:
          match: {dports: '5404,5405'}
    cmha firewall OUTPUT mgmt2:
      cmha_packet_filter.allowed:
        rule:
          match: {dports: '5404,5405'}
    cmha firewall at boot:
      cmha_packet_filter.kept:
        rules:
        - chain: INPUT
          family: ipv4
          id: INPUT mgmt1
          match: {dports: '5404,5405', proto: udp, source: 192.0.2.21}
        - chain: INPUT
          family: ipv4
          id: INPUT mgmt2
          match: {dports: '5404,5405', proto: udp, source: 192.0.2.22}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt1
          match: {destination: 192.0.2.21, dports: '5404,5405', proto: udp}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt2
          match: {destination: 192.0.2.22, dports: '5404,5405', proto: udp}
        saved:
          ipv4: /etc/sysconfig/iptables
          ipv6: /etc/sysconfig/ip6tables
          loaded_by: [iptables, ip6tables]
          package: iptables-services
          plugin: isn't there
  cmha.guard: isn't there
  cmha.heal:
    cmha healer's service:
      file.managed: {mode: '0755', name: /etc/init.d/cmha-heal, source: 'salt://cmha/files/heal/cmha-heal'}
  cmha.hold: isn't there
  cmha.no_boot:
    cmha no /etc/init.d/cmha-boot:
      file.absent:
        name: /etc/init.d/cmha-boot
        require:
        - {file: cmha no mark of a clean shutdown}
        require_in:
        - {cmha_daemons: cmha pacemaker is known without them}
    cmha no /etc/systemd/system/cmha-boot.service: isn't there
    cmha no /etc/systemd/system/pacemaker.service.d/cmha.conf: isn't there
    cmha no /usr/lib/cmha/pacemaker-stopped: isn't there
  cmha.packages:
    cmha packages:
      cmha_daemons.installed:
        pkgs: [corosync, pacemaker, crmsh, iptables]
  cmha.upgrades:
    cmha no automatic upgrade:
      cmha_daemons.upgraded_by_people:
        instead_of: /etc/yum.conf
        name: /etc/yum/yum-cron.conf
        option: exclude
        packages: [corosync*, pacemaker*, sbd, libqb, libknet1*, cloudera-manager-*]
        require:
        - {sls: cmha.identity}
        require_in:
        - {cmha_daemons: cmha packages}
    cmha no unattended restart: isn't there
    cmha no unattended upgrade: isn't there
