cms1:
  cmha.agent:
    cmha ocf agent:
      file.managed:
        context: {agent_stop: hard_stop_confirmed}
  cmha.autostart:
    cmha corosync-qdevice not at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: corosync-qdevice
        require:
        - {sls: cmha.packages}
    cmha corosync-qdevice.service not at boot: isn't there
  cmha.clean:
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
  cmha.cluster:
    cmha cluster:
      crm.configured: {tags: isn't there}
  cmha.corosync:
    cmha corosync state directory: isn't there
    cmha corosync.conf:
      file.managed:
        check_cmd: sh -c 'corosync -h 2>&1 | grep -q -e " -t " || exit 0; COROSYNC_MAIN_CONFIG_FILE="$0"
          exec corosync -t'
        contents: |
          # Written by Salt (cmha) on cms1; the source is the pillar of site east.
          totem {
              cluster_name: cmf
              secauth: on
              transport: udpu
              version: 2
          }

          nodelist {
              node {
                  ring0_addr: 192.0.2.11
                  nodeid: 1
                  name: cms1
              }
              node {
                  ring0_addr: 192.0.2.12
                  nodeid: 2
                  name: cms2
              }
          }

          quorum {
              provider: corosync_votequorum
              two_node: 1
          }

          logging {
              debug: off
              fileline: off
              logfile: /var/log/cluster/corosync.log
              timestamp: on
              to_logfile: yes
              to_syslog: yes
          }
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
mgmt1:
  cmha.agent:
    cmha ocf agent:
      file.managed:
        context: {agent_stop: hard_stop_confirmed}
  cmha.autostart:
    cmha corosync-qdevice not at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: corosync-qdevice
        require:
        - {sls: cmha.packages}
    cmha corosync-qdevice.service not at boot: isn't there
  cmha.clean:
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
  cmha.cluster:
    cmha cluster:
      crm.configured: {tags: isn't there}
  cmha.corosync:
    cmha corosync state directory: isn't there
    cmha corosync.conf:
      file.managed:
        check_cmd: sh -c 'corosync -h 2>&1 | grep -q -e " -t " || exit 0; COROSYNC_MAIN_CONFIG_FILE="$0"
          exec corosync -t'
        contents: |
          # Written by Salt (cmha) on mgmt1; the source is the pillar of site east.
          totem {
              cluster_name: mgmt
              secauth: on
              transport: udpu
              version: 2
          }

          nodelist {
              node {
                  ring0_addr: 192.0.2.21
                  nodeid: 1
                  name: mgmt1
              }
              node {
                  ring0_addr: 192.0.2.22
                  nodeid: 2
                  name: mgmt2
              }
          }

          quorum {
              provider: corosync_votequorum
              two_node: 1
          }

          logging {
              debug: off
              fileline: off
              logfile: /var/log/cluster/corosync.log
              timestamp: on
              to_logfile: yes
              to_syslog: yes
          }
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
