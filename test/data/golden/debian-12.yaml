cms1:
  cmha.agent:
    cmha ocf agent:
      file.managed:
        backup: minion
        check_cmd: sh -n
        context: {agent_processes: '^(SUPERVISOR_PROCESS_NAME=|CONF_DIR=/.*/)[0-9]+-cloudera-mgmt-', agent_stop: next_stop_hard,
          service: cloudera-scm-server}
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0755'
        name: /usr/lib/ocf/resource.d/cm/agent
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_resource_agent: cmha resource agent answers}
        source: salt://cmha/files/agent.jinja
        template: jinja
        user: root
  cmha.alerts:
    cmha alert agent:
      file.managed:
        check_cmd: sh -n
        group: root
        mode: '0755'
        name: /usr/lib/cmha/alert
        require:
        - {file: cmha alert agent's directory}
        source: salt://cmha/files/alert.sh
        user: root
    cmha alert agent's directory:
      file.directory:
        group: root
        makedirs: true
        mode: '0755'
        name: /usr/lib/cmha
        require:
        - {sls: cmha.packages}
        user: root
    cmha alert beacon:
      cmha_minion_beacon.present:
        name: cmha_alerts
        require:
        - {file: cmha alert spool}
        settings: {interval: 2, pair: cms, site: east, spool: /var/spool/cmha/alerts}
    cmha alert spool:
      file.directory:
        group: haclient
        mode: '0750'
        name: /var/spool/cmha/alerts
        require:
        - {file: cmha spool}
        user: hacluster
    cmha spool:
      file.directory:
        group: root
        makedirs: true
        mode: '0755'
        name: /var/spool/cmha
        require:
        - {sls: cmha.packages}
        user: root
    cmha watch beacon:
      cmha_minion_beacon.present:
        name: cmha_watch
        require:
        - {file: cmha alert spool}
        settings: {interval: 20, port: 7180, resource: cloudera-scm-server, service: cloudera-scm-server,
          spool: /var/spool/cmha/alerts, started: 600}
  cmha.autostart:
    cmha START=yes:
      file.replace:
        backup: false
        ignore_if_missing: true
        name: /etc/default/corosync
        pattern: ^[ \t]*#?[ \t]*START=.*$
        repl: START=yes
        require:
        - {sls: cmha.packages}
    cmha cloudera-scm-server not at boot:
      cmha_daemons.not_at_boot:
        name: cloudera-scm-server
        require:
        - {sls: cmha.packages}
    cmha corosync not at boot:
      cmha_daemons.not_at_boot:
        from_package: true
        name: corosync
        require:
        - {sls: cmha.packages}
    cmha corosync-qdevice.service not at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: corosync-qdevice.service
        require:
        - {sls: cmha.packages}
    cmha pacemaker not at boot:
      cmha_daemons.not_at_boot:
        from_package: true
        name: pacemaker
        require:
        - {sls: cmha.packages}
  cmha.clean:
    cmha cloudera-scm-server at boot:
      cmha_daemons.not_at_boot:
        name: cloudera-scm-server
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha cluster is forgotten:
      cmha_corosync.forgotten:
        key_file: /etc/corosync/authkey
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha cluster is stopped before:
      cmha_corosync.stopped:
        require_in:
        - {sls: cmha.no_alerts}
    cmha no /etc/apt/apt.conf.d/52cmha:
      file.absent:
        name: /etc/apt/apt.conf.d/52cmha
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no /etc/logrotate.d/cmha:
      file.absent:
        name: /etc/logrotate.d/cmha
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no /etc/needrestart/conf.d/cmha.conf:
      file.absent:
        name: /etc/needrestart/conf.d/cmha.conf
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no /usr/sbin/fence_cmha_manual:
      file.absent:
        name: /usr/sbin/fence_cmha_manual
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no /var/lib/cmha-qnetd.json:
      file.absent:
        name: /var/lib/cmha-qnetd.json
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no corosync at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: corosync
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {sls: cmha.no_boot}
    cmha no firewall INPUT cms1:
      cmha_packet_filter.absent:
        backend: iptables
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {cmha_packet_filter: cmha no firewall at boot}
        rule:
          chain: INPUT
          family: ipv4
          id: INPUT cms1
          match: {dports: '5405', proto: udp, source: 192.0.2.11}
    cmha no firewall INPUT cms2:
      cmha_packet_filter.absent:
        backend: iptables
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {cmha_packet_filter: cmha no firewall at boot}
        rule:
          chain: INPUT
          family: ipv4
          id: INPUT cms2
          match: {dports: '5405', proto: udp, source: 192.0.2.12}
    cmha no firewall OUTPUT cms1:
      cmha_packet_filter.absent:
        backend: iptables
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {cmha_packet_filter: cmha no firewall at boot}
        rule:
          chain: OUTPUT
          family: ipv4
          id: OUTPUT cms1
          match: {destination: 192.0.2.11, dports: '5405', proto: udp}
    cmha no firewall OUTPUT cms2:
      cmha_packet_filter.absent:
        backend: iptables
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {cmha_packet_filter: cmha no firewall at boot}
        rule:
          chain: OUTPUT
          family: ipv4
          id: OUTPUT cms2
          match: {destination: 192.0.2.12, dports: '5405', proto: udp}
    cmha no firewall at boot:
      cmha_packet_filter.not_kept:
        backend: iptables
        rules:
        - chain: INPUT
          family: ipv4
          id: INPUT cms1
          match: {dports: '5405', proto: udp, source: 192.0.2.11}
        - chain: INPUT
          family: ipv4
          id: INPUT cms2
          match: {dports: '5405', proto: udp, source: 192.0.2.12}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT cms1
          match: {destination: 192.0.2.11, dports: '5405', proto: udp}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT cms2
          match: {destination: 192.0.2.12, dports: '5405', proto: udp}
        save: false
        saved:
          ipv4: /etc/iptables/rules.v4
          ipv6: /etc/iptables/rules.v6
          loaded_by: [netfilter-persistent, iptables-persistent]
          package: iptables-persistent
          plugin: /usr/share/netfilter-persistent/plugins.d/15-ip4tables
    cmha no ocf agent:
      file.absent:
        name: /usr/lib/ocf/resource.d/cm/server
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no pacemaker at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: pacemaker
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {sls: cmha.no_boot}
    cmha no passwords of fence devices:
      file.absent:
        name: /etc/cmha/fencing
        require:
        - {cmha_corosync: cmha cluster is stopped before}
  cmha.cluster:
    cmha cluster:
      crm.configured:
        alerts:
          cmha:
            meta: {}
            params: {}
            path: /usr/lib/cmha/alert
            recipients:
              cmha-recipient-1: {value: /var/spool/cmha/alerts}
        name: cmf
        nodes: [cms1, cms2]
        primitives:
          cloudera-scm-server:
            agent: lsb:cloudera-scm-server
            meta: {}
            operations:
              monitor:
              - {interval: 30s, timeout: 60s}
              start:
              - {interval: 0s, timeout: 300s}
              stop:
              - {interval: 0s, timeout: 300s}
            params: {}
            utilization: {}
          cmha-manual-fencing:
            agent: stonith:fence_cmha_manual
            params: {pcmk_host_check: none}
        properties: {cluster-name: cmf, no-quorum-policy: ignore, stonith-enabled: 'true'}
        rsc_defaults: {resource-stickiness: '100'}
        serves: cloudera-scm-server
        tags:
          cmha-hold:
            references: [cloudera-scm-server]
          cmha-start-guard:
            references: [cloudera-scm-server]
  cmha.corosync:
    cmha corosync key:
      cmha_corosync.authkey:
        name: /etc/corosync/authkey
        needed: true
        require:
        - {sls: cmha.packages}
        require_in:
        - {file: cmha corosync.conf}
    cmha corosync state directory:
      file.directory:
        name: /var/lib/corosync
        require:
        - {sls: cmha.packages}
        require_in:
        - {file: cmha corosync.conf}
    cmha corosync.conf:
      file.managed:
        backup: minion
        check_cmd: corosync -t -c
        contents: |
          # Written by Salt (cmha) on cms1; the source is the pillar of site east.
          totem {
              cluster_name: cmf
              crypto_cipher: aes256
              crypto_hash: sha256
              secauth: on
              transport: knet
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
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/corosync/corosync.conf
        require:
        - {sls: cmha.packages}
        user: root
    cmha log directory:
      file.directory:
        makedirs: true
        name: /var/log/cluster
        require:
        - {sls: cmha.packages}
        require_in:
        - {file: cmha corosync.conf}
    cmha log is rotated:
      cmha_corosync.rotated:
        logging: {debug: 'off', fileline: 'off', logfile: /var/log/cluster/corosync.log, timestamp: 'on',
          to_logfile: 'yes', to_syslog: 'yes'}
        name: /etc/logrotate.d/cmha
        require:
        - {sls: cmha.packages}
  cmha.fence_passwords:
    cmha passwords of fence devices:
      cmha_fencing.passwords_kept: {name: cmf}
  cmha.fencing:
    cmha fence devices answer:
      cmha_fencing.proven:
        absent: []
        devices: {}
        name: cmf
        nodes: [cms1, cms2]
  cmha.firewall:
    cmha firewall INPUT cms1:
      cmha_packet_filter.allowed:
        backend: iptables
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_packet_filter: cmha firewall at boot}
        rule:
          chain: INPUT
          family: ipv4
          id: INPUT cms1
          match: {dports: '5405', proto: udp, source: 192.0.2.11}
    cmha firewall INPUT cms2:
      cmha_packet_filter.allowed:
        backend: iptables
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_packet_filter: cmha firewall at boot}
        rule:
          chain: INPUT
          family: ipv4
          id: INPUT cms2
          match: {dports: '5405', proto: udp, source: 192.0.2.12}
    cmha firewall OUTPUT cms1:
      cmha_packet_filter.allowed:
        backend: iptables
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_packet_filter: cmha firewall at boot}
        rule:
          chain: OUTPUT
          family: ipv4
          id: OUTPUT cms1
          match: {destination: 192.0.2.11, dports: '5405', proto: udp}
    cmha firewall OUTPUT cms2:
      cmha_packet_filter.allowed:
        backend: iptables
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_packet_filter: cmha firewall at boot}
        rule:
          chain: OUTPUT
          family: ipv4
          id: OUTPUT cms2
          match: {destination: 192.0.2.12, dports: '5405', proto: udp}
    cmha firewall at boot:
      cmha_packet_filter.kept:
        backend: iptables
        rules:
        - chain: INPUT
          family: ipv4
          id: INPUT cms1
          match: {dports: '5405', proto: udp, source: 192.0.2.11}
        - chain: INPUT
          family: ipv4
          id: INPUT cms2
          match: {dports: '5405', proto: udp, source: 192.0.2.12}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT cms1
          match: {destination: 192.0.2.11, dports: '5405', proto: udp}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT cms2
          match: {destination: 192.0.2.12, dports: '5405', proto: udp}
        save: false
        saved:
          ipv4: /etc/iptables/rules.v4
          ipv6: /etc/iptables/rules.v6
          loaded_by: [netfilter-persistent, iptables-persistent]
          package: iptables-persistent
          plugin: /usr/share/netfilter-persistent/plugins.d/15-ip4tables
  cmha.guard:
    cmha /etc/systemd/system/cloudera-scm-server.service.d/cmha-guard.conf:
      file.managed:
        context: {restarts_unchecked: true}
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/cloudera-scm-server.service.d/cmha-guard.conf
        onchanges_in:
        - {cmd: cmha systemd knows the start guard}
        require:
        - {file: cmha start guard}
        source: salt://cmha/files/guard/cmha-guard.conf
        template: jinja
        user: root
    cmha /etc/systemd/system/cmha-guard.service:
      file.managed:
        context: {restarts_unchecked: true}
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/cmha-guard.service
        onchanges_in:
        - {cmd: cmha systemd knows the start guard}
        require:
        - {file: cmha start guard}
        source: salt://cmha/files/guard/cmha-guard.service
        template: jinja
        user: root
    cmha start guard:
      file.managed:
        context: {alert_agent: /usr/lib/cmha/alert, directories: /var/lib/cloudera-scm-server, failover: '''salt-run
            cmha.failover cms site=east''', node: cms1, packages: '''cloudera-manager-server cloudera-manager-daemons''',
          pause: '''salt-run cmha.pause cms site=east''', peer: cms2, peers_port: 192.0.2.12/7180, properties: /etc/cloudera-scm-server/db.properties,
          recover: '''salt-run cmha.recover site=east''', resource: cloudera-scm-server, resume: '''salt-run
            cmha.resume cms site=east''', roles_agent: '''''', service: cloudera-scm-server, skipped: '''''',
          spool: /var/spool/cmha/alerts, units: cloudera-scm-server}
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0755'
        name: /usr/lib/cmha/guard
        require:
        - {sls: cmha.packages}
        source: salt://cmha/files/guard/guard.jinja
        template: jinja
        user: root
    cmha systemd knows the start guard:
      cmd.run: {name: systemctl daemon-reload}
  cmha.hold:
    cmha /etc/systemd/system/cloudera-scm-server.service.d/cmha-hold.conf:
      file.managed:
        context:
          services: [cloudera-scm-server]
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/cloudera-scm-server.service.d/cmha-hold.conf
        onchanges_in:
        - {cmd: cmha systemd reports a stop by hand}
        require:
        - {sls: cmha.identity}
        source: salt://cmha/files/hold/cmha-hold.conf
        template: jinja
        user: root
    cmha /etc/systemd/system/cmha-hold@.service:
      file.managed:
        context:
          services: [cloudera-scm-server]
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/cmha-hold@.service
        onchanges_in:
        - {cmd: cmha systemd reports a stop by hand}
        require:
        - {sls: cmha.identity}
        source: salt://cmha/files/hold/cmha-hold@.service
        template: jinja
        user: root
    cmha /etc/systemd/system/multi-user.target.d/cmha-hold.conf:
      file.managed:
        context:
          services: [cloudera-scm-server]
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/multi-user.target.d/cmha-hold.conf
        onchanges_in:
        - {cmd: cmha systemd reports a stop by hand}
        require:
        - {sls: cmha.identity}
        source: salt://cmha/files/hold/cmha-hold-at-boot.conf
        template: jinja
        user: root
    cmha systemd reports a stop by hand:
      cmd.run: {name: systemctl daemon-reload && systemctl start cmha-hold@cloudera-scm-server.service}
  cmha.identity:
    cmha whose cluster is here:
      cmha_corosync.no_other_cluster:
        name: cmf
        nodes:
        - address: 192.0.2.11
          addresses: [192.0.2.11]
          id: cms1
          name: cms1
          nodeid: 1
        - address: 192.0.2.12
          addresses: [192.0.2.12]
          id: cms2
          name: cms2
          nodeid: 2
        require_in:
        - {sls: cmha.no_alerts}
        - {sls: cmha.no_boot}
        - {sls: cmha.no_guard}
        - {sls: cmha.no_heal}
        - {sls: cmha.no_hold}
        - {sls: cmha.no_vote}
  cmha.managed:
    cmha cluster manages cloudera-scm-server:
      cmha_maintenance.left:
        name: cloudera-scm-server
        nodes: [cms1, cms2]
        timeout: 120
  cmha.manual_fencing:
    cmha agent for manual fencing:
      file.managed:
        group: root
        mode: '0755'
        name: /usr/sbin/fence_cmha_manual
        require:
        - {sls: cmha.identity}
        source: salt://cmha/files/fence_cmha_manual
        user: root
  cmha.no_alerts:
    cmha no /usr/lib/cmha/alert:
      file.absent:
        name: /usr/lib/cmha/alert
        require:
        - {cmha_minion_beacon: cmha no beacon cmha_alerts}
        - {cmha_minion_beacon: cmha no beacon cmha_watch}
    cmha no /var/spool/cmha/alerts:
      file.absent:
        name: /var/spool/cmha/alerts
        require:
        - {cmha_minion_beacon: cmha no beacon cmha_alerts}
        - {cmha_minion_beacon: cmha no beacon cmha_watch}
    cmha no /var/spool/cmha/alerts.journal:
      file.absent:
        name: /var/spool/cmha/alerts.journal
        require:
        - {cmha_minion_beacon: cmha no beacon cmha_alerts}
        - {cmha_minion_beacon: cmha no beacon cmha_watch}
    cmha no beacon cmha_alerts:
      cmha_minion_beacon.absent: {name: cmha_alerts}
    cmha no beacon cmha_watch:
      cmha_minion_beacon.absent: {name: cmha_watch}
  cmha.no_boot:
    cmha no /etc/systemd/system/cmha-boot.service:
      file.absent:
        name: /etc/systemd/system/cmha-boot.service
        require:
        - {file: cmha no mark of a clean shutdown}
        require_in:
        - {cmha_daemons: cmha pacemaker is known without them}
    cmha no /etc/systemd/system/pacemaker.service.d/cmha.conf:
      file.absent:
        name: /etc/systemd/system/pacemaker.service.d/cmha.conf
        require:
        - {file: cmha no mark of a clean shutdown}
        require_in:
        - {cmha_daemons: cmha pacemaker is known without them}
    cmha no /usr/lib/cmha/pacemaker-stopped:
      file.absent:
        name: /usr/lib/cmha/pacemaker-stopped
        require:
        - {file: cmha no mark of a clean shutdown}
        require_in:
        - {cmha_daemons: cmha pacemaker is known without them}
    cmha no lock of cmha-boot:
      file.absent:
        name: /var/lock/subsys/cmha-boot
        require:
        - {cmha_daemons: cmha no start after a clean shutdown}
    cmha no mark of a clean shutdown:
      file.absent:
        name: /var/lib/cmha
        require:
        - {cmha_daemons: cmha no start after a clean shutdown}
    cmha no start after a clean shutdown:
      cmha_daemons.not_at_boot: {may_be_missing: true, name: cmha-boot}
    cmha pacemaker is known without them:
      cmha_daemons.known: {name: pacemaker}
  cmha.packages:
    cmha packages:
      cmha_daemons.installed:
        command: crm
        daemons: [corosync, pacemaker]
        pkgs: [corosync, pacemaker, pacemaker-cli-utils, crmsh, iptables]
        reload_modules: true
        require:
        - {sls: cmha.identity}
        versions: {}
  cmha.qnetd:
    cmha qnetd authority:
      cmd.run:
        creates: /etc/corosync/qnetd/nssdb/qnetd-cacert.crt
        name: corosync-qnetd-certutil -i
        require:
        - {pkg: cmha qnetd package}
    cmha qnetd package:
      pkg.installed: {name: corosync-qnetd}
    cmha qnetd reads its authority:
      file.directory:
        dir_mode: '0750'
        file_mode: '0640'
        group: coroqnetd
        name: /etc/corosync/qnetd/nssdb
        onchanges:
        - {cmd: cmha qnetd authority}
        onlyif: getent group coroqnetd
        recurse: [group, mode]
    cmha qnetd runs:
      service.running:
        enable: true
        name: corosync-qnetd
        require:
        - {file: cmha qnetd reads its authority}
        watch:
        - {cmd: cmha qnetd authority}
  cmha.qnetd_firewall:
    cmha qnetd firewall:
      test.nop: {}
  cmha.resource:
    cmha resource agent answers:
      cmha_resource_agent.answers:
        name: lsb:cloudera-scm-server
        params: {}
        require:
        - {sls: cmha.packages}
  cmha.sbd_guard:
    cmha cluster counts on no SBD that would not end this host:
      cmha_maintenance.entered_for_sbd: {name: cloudera-scm-server}
  cmha.server:
    cmha ocf server agent:
      file.managed:
        check_cmd: sh -n
        context: {agent_port: 7182, port: 7180, service: cloudera-scm-server}
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0755'
        name: /usr/lib/ocf/resource.d/cm/server
        require:
        - {sls: cmha.packages}
        - {pkg: cmha server agent asks by}
        require_in:
        - {cmha_resource_agent: cmha resource agent answers}
        source: salt://cmha/files/server.jinja
        template: jinja
        user: root
    cmha server agent asks by:
      pkg.installed:
        name: curl
        require:
        - {sls: cmha.identity}
        unless: command -v curl
  cmha.shared_key:
    cmha shared key:
      cmha_corosync.key_taken:
        name: /etc/corosync/authkey
        require:
        - {sls: cmha.identity}
        - {sls: cmha.packages}
  cmha.start:
    cmha both nodes have joined:
      crm.joined:
        name: cmf
        nodes:
        - address: 192.0.2.11
          addresses: [192.0.2.11]
          id: cms1
          name: cms1
          nodeid: 1
        - address: 192.0.2.12
          addresses: [192.0.2.12]
          id: cms2
          name: cms2
          nodeid: 2
        require:
        - {cmha_daemons: cmha corosync runs}
        timeout: 120
    cmha corosync runs:
      cmha_daemons.running:
        name: corosync
        require:
        - {cmha_corosync: cmha packaged cluster}
    cmha corosync.conf is applied:
      cmha_corosync.applied:
        name: cmf
        onchanges:
        - {cmha_daemons: cmha corosync runs}
        require:
        - {crm: cmha two nodes online}
    cmha pacemaker runs:
      cmha_daemons.running:
        name: pacemaker
        require:
        - {crm: cmha both nodes have joined}
    cmha packaged cluster:
      cmha_corosync.packaged_cluster_absent:
        name: cmf
        nodes:
        - address: 192.0.2.11
          addresses: [192.0.2.11]
          id: cms1
          name: cms1
          nodeid: 1
        - address: 192.0.2.12
          addresses: [192.0.2.12]
          id: cms2
          name: cms2
          nodeid: 2
    cmha two nodes online:
      crm.online:
        name: cmf
        nodes:
        - address: 192.0.2.11
          addresses: [192.0.2.11]
          id: cms1
          name: cms1
          nodeid: 1
        - address: 192.0.2.12
          addresses: [192.0.2.12]
          id: cms2
          name: cms2
          nodeid: 2
        require:
        - {cmha_daemons: cmha corosync runs}
        - {cmha_daemons: cmha pacemaker runs}
        timeout: 120
  cmha.stopped:
    cmha cluster is stopped:
      test.show_notification: {text: 'The cluster cmf does not run on cms1, and highstate does not start
          it. On the master, "salt-run cmha.recover site=east" shows what is known about the cause, and
          how to recover. If the cluster has never run, build it with: salt-run state.orch cmha.orchestrate
          pillar=''{cmha_only: {sites: east, pair: cms}}'''}
  cmha.upgrades:
    cmha no unattended restart:
      file.managed:
        contents: |
          # Kept by Salt, cmha: not after an upgrade of a library. See docs/operations.md
          $nrconf{override_rc}{qr(^(corosync|pacemaker|sbd|cloudera-scm-))} = 0;
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/needrestart/conf.d/cmha.conf
        require:
        - {sls: cmha.identity}
        require_in:
        - {cmha_daemons: cmha packages}
        user: root
    cmha no unattended upgrade:
      file.managed:
        contents: |
          // Kept by Salt, cmha: an upgrade of these restarts them. See docs/operations.md
          Unattended-Upgrade::Package-Blacklist { "^corosync"; "^pacemaker"; "^sbd$"; "^cloudera-manager-";
            "^lib(cfg|cmap|corosync-common|cpg|knet|nozzle|qb|quorum|sam|votequorum)[0-9]";
            "^lib(cib|crm[a-z]*|lrmd|pacemaker|pe-rules|pe-status|stonithd)[0-9]"; };
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/apt/apt.conf.d/52cmha
        require:
        - {sls: cmha.identity}
        require_in:
        - {cmha_daemons: cmha packages}
        user: root
  cmha.verify:
    cmha cloudera-scm-server runs once:
      crm.started:
        name: cloudera-scm-server
        nodes: [cms1, cms2]
        port: 7180
        timeout: 600
  cmha.vote:
    cmha /etc/systemd/system/cmha-vote.service:
      file.managed:
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/cmha-vote.service
        onchanges_in:
        - {cmd: cmha vote is kept by the new script}
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_daemons: cmha vote is known as its files say}
        source: salt://cmha/files/vote/cmha-vote.service
        user: root
    cmha /usr/lib/cmha/vote:
      file.managed:
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /usr/lib/cmha/vote
        onchanges_in:
        - {cmd: cmha vote is kept by the new script}
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_daemons: cmha vote is known as its files say}
        source: salt://cmha/files/vote/vote
        user: root
    cmha vote is kept:
      cmd.run:
        name: systemctl --job-mode=ignore-requirements start cmha-vote.service
        onlyif: systemctl --quiet is-active corosync.service && ! systemctl --quiet is-active cmha-vote.service
        require:
        - {cmd: cmha vote is kept by the new script}
    cmha vote is kept by the new script:
      cmd.run:
        name: systemctl --job-mode=ignore-requirements try-restart cmha-vote.service
        onlyif: systemctl --quiet is-active cmha-vote.service
        require:
        - {cmha_daemons: cmha vote starts with Corosync}
    cmha vote is known as its files say:
      cmha_daemons.known: {name: cmha-vote}
    cmha vote starts with Corosync:
      cmha_daemons.at_boot:
        from_package: true
        name: cmha-vote
        require:
        - {cmha_daemons: cmha vote is known as its files say}
  cmha.waiting:
    cmha corosync.conf waits for the orchestration:
      test.show_notification: {text: 'cms1 has no key for Corosync yet, so corosync.conf isn''t written.
          To give the host its pair''s key, run: salt-run state.orch cmha.orchestrate pillar=''{cmha_only:
          {sites: east, pair: cms}}'''}
mgmt1:
  cmha.agent:
    cmha ocf agent:
      file.managed:
        backup: minion
        check_cmd: sh -n
        context: {agent_processes: '^(SUPERVISOR_PROCESS_NAME=|CONF_DIR=/.*/)[0-9]+-cloudera-mgmt-', agent_stop: next_stop_hard,
          service: cloudera-scm-agent}
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0755'
        name: /usr/lib/ocf/resource.d/cm/agent
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_resource_agent: cmha resource agent answers}
        source: salt://cmha/files/agent.jinja
        template: jinja
        user: root
  cmha.alerts:
    cmha alert agent:
      file.managed:
        check_cmd: sh -n
        group: root
        mode: '0755'
        name: /usr/lib/cmha/alert
        require:
        - {file: cmha alert agent's directory}
        source: salt://cmha/files/alert.sh
        user: root
    cmha alert agent's directory:
      file.directory:
        group: root
        makedirs: true
        mode: '0755'
        name: /usr/lib/cmha
        require:
        - {sls: cmha.packages}
        user: root
    cmha alert beacon:
      cmha_minion_beacon.present:
        name: cmha_alerts
        require:
        - {file: cmha alert spool}
        settings: {interval: 2, pair: mgmt, site: east, spool: /var/spool/cmha/alerts}
    cmha alert spool:
      file.directory:
        group: haclient
        mode: '0750'
        name: /var/spool/cmha/alerts
        require:
        - {file: cmha spool}
        user: hacluster
    cmha spool:
      file.directory:
        group: root
        makedirs: true
        mode: '0755'
        name: /var/spool/cmha
        require:
        - {sls: cmha.packages}
        user: root
    cmha watch beacon:
      cmha_minion_beacon.present:
        name: cmha_watch
        require:
        - {file: cmha alert spool}
        settings: {interval: 20, port: null, resource: cloudera-scm-agent, service: cloudera-scm-agent,
          spool: /var/spool/cmha/alerts, started: 600}
  cmha.autostart:
    cmha START=yes:
      file.replace:
        backup: false
        ignore_if_missing: true
        name: /etc/default/corosync
        pattern: ^[ \t]*#?[ \t]*START=.*$
        repl: START=yes
        require:
        - {sls: cmha.packages}
    cmha cloudera-scm-agent not at boot:
      cmha_daemons.not_at_boot:
        name: cloudera-scm-agent
        require:
        - {sls: cmha.packages}
    cmha corosync not at boot:
      cmha_daemons.not_at_boot:
        from_package: true
        name: corosync
        require:
        - {sls: cmha.packages}
    cmha corosync-qdevice.service not at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: corosync-qdevice.service
        require:
        - {sls: cmha.packages}
    cmha pacemaker not at boot:
      cmha_daemons.not_at_boot:
        from_package: true
        name: pacemaker
        require:
        - {sls: cmha.packages}
  cmha.clean:
    cmha cloudera-scm-agent at boot:
      cmha_daemons.not_at_boot:
        name: cloudera-scm-agent
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha cluster is forgotten:
      cmha_corosync.forgotten:
        key_file: /etc/corosync/authkey
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha cluster is stopped before:
      cmha_corosync.stopped:
        require_in:
        - {sls: cmha.no_alerts}
    cmha no /etc/apt/apt.conf.d/52cmha:
      file.absent:
        name: /etc/apt/apt.conf.d/52cmha
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no /etc/logrotate.d/cmha:
      file.absent:
        name: /etc/logrotate.d/cmha
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no /etc/needrestart/conf.d/cmha.conf:
      file.absent:
        name: /etc/needrestart/conf.d/cmha.conf
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no /usr/sbin/fence_cmha_manual:
      file.absent:
        name: /usr/sbin/fence_cmha_manual
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no /var/lib/cmha-qnetd.json:
      file.absent:
        name: /var/lib/cmha-qnetd.json
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no corosync at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: corosync
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {sls: cmha.no_boot}
    cmha no firewall INPUT mgmt1:
      cmha_packet_filter.absent:
        backend: iptables
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {cmha_packet_filter: cmha no firewall at boot}
        rule:
          chain: INPUT
          family: ipv4
          id: INPUT mgmt1
          match: {dports: '5405', proto: udp, source: 192.0.2.21}
    cmha no firewall INPUT mgmt2:
      cmha_packet_filter.absent:
        backend: iptables
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {cmha_packet_filter: cmha no firewall at boot}
        rule:
          chain: INPUT
          family: ipv4
          id: INPUT mgmt2
          match: {dports: '5405', proto: udp, source: 192.0.2.22}
    cmha no firewall OUTPUT mgmt1:
      cmha_packet_filter.absent:
        backend: iptables
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {cmha_packet_filter: cmha no firewall at boot}
        rule:
          chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt1
          match: {destination: 192.0.2.21, dports: '5405', proto: udp}
    cmha no firewall OUTPUT mgmt2:
      cmha_packet_filter.absent:
        backend: iptables
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {cmha_packet_filter: cmha no firewall at boot}
        rule:
          chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt2
          match: {destination: 192.0.2.22, dports: '5405', proto: udp}
    cmha no firewall at boot:
      cmha_packet_filter.not_kept:
        backend: iptables
        rules:
        - chain: INPUT
          family: ipv4
          id: INPUT mgmt1
          match: {dports: '5405', proto: udp, source: 192.0.2.21}
        - chain: INPUT
          family: ipv4
          id: INPUT mgmt2
          match: {dports: '5405', proto: udp, source: 192.0.2.22}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt1
          match: {destination: 192.0.2.21, dports: '5405', proto: udp}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt2
          match: {destination: 192.0.2.22, dports: '5405', proto: udp}
        save: false
        saved:
          ipv4: /etc/iptables/rules.v4
          ipv6: /etc/iptables/rules.v6
          loaded_by: [netfilter-persistent, iptables-persistent]
          package: iptables-persistent
          plugin: /usr/share/netfilter-persistent/plugins.d/15-ip4tables
    cmha no ocf agent:
      file.absent:
        name: /usr/lib/ocf/resource.d/cm/agent
        require:
        - {cmha_corosync: cmha cluster is stopped before}
    cmha no pacemaker at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: pacemaker
        require:
        - {cmha_corosync: cmha cluster is stopped before}
        require_in:
        - {sls: cmha.no_boot}
    cmha no passwords of fence devices:
      file.absent:
        name: /etc/cmha/fencing
        require:
        - {cmha_corosync: cmha cluster is stopped before}
  cmha.cluster:
    cmha cluster:
      crm.configured:
        alerts:
          cmha:
            meta: {}
            params: {}
            path: /usr/lib/cmha/alert
            recipients:
              cmha-recipient-1: {value: /var/spool/cmha/alerts}
        locations:
          cmha-self-heal:
            rsc: cloudera-scm-agent
            rules:
            - expressions:
              - {attribute: cmha-peer-lacked-seconds, operation: gte, type: number, value: '90'}
              score: '100000'
        name: mgmt
        nodes: [mgmt1, mgmt2]
        primitives:
          cloudera-scm-agent:
            agent: ocf:cm:agent
            meta: {}
            operations:
              monitor:
              - {interval: 30s, timeout: 60s}
              start:
              - {interval: 0s, timeout: 300s}
              stop:
              - {interval: 0s, timeout: 300s}
            params: {}
            utilization: {}
          cmha-manual-fencing:
            agent: stonith:fence_cmha_manual
            params: {pcmk_host_check: none}
        properties: {cluster-name: mgmt, no-quorum-policy: ignore, stonith-enabled: 'true'}
        rsc_defaults: {resource-stickiness: '100'}
        serves: cloudera-scm-agent
        tags:
          cmha-hold:
            references: [cloudera-scm-agent]
          cmha-start-guard:
            references: [cloudera-scm-agent]
  cmha.corosync:
    cmha corosync key:
      cmha_corosync.authkey:
        name: /etc/corosync/authkey
        needed: true
        require:
        - {sls: cmha.packages}
        require_in:
        - {file: cmha corosync.conf}
    cmha corosync state directory:
      file.directory:
        name: /var/lib/corosync
        require:
        - {sls: cmha.packages}
        require_in:
        - {file: cmha corosync.conf}
    cmha corosync.conf:
      file.managed:
        backup: minion
        check_cmd: corosync -t -c
        contents: |
          # Written by Salt (cmha) on mgmt1; the source is the pillar of site east.
          totem {
              cluster_name: mgmt
              crypto_cipher: aes256
              crypto_hash: sha256
              secauth: on
              transport: knet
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
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/corosync/corosync.conf
        require:
        - {sls: cmha.packages}
        user: root
    cmha log directory:
      file.directory:
        makedirs: true
        name: /var/log/cluster
        require:
        - {sls: cmha.packages}
        require_in:
        - {file: cmha corosync.conf}
    cmha log is rotated:
      cmha_corosync.rotated:
        logging: {debug: 'off', fileline: 'off', logfile: /var/log/cluster/corosync.log, timestamp: 'on',
          to_logfile: 'yes', to_syslog: 'yes'}
        name: /etc/logrotate.d/cmha
        require:
        - {sls: cmha.packages}
  cmha.fence_passwords:
    cmha passwords of fence devices:
      cmha_fencing.passwords_kept: {name: mgmt}
  cmha.fencing:
    cmha fence devices answer:
      cmha_fencing.proven:
        absent: []
        devices: {}
        name: mgmt
        nodes: [mgmt1, mgmt2]
  cmha.firewall:
    cmha firewall INPUT mgmt1:
      cmha_packet_filter.allowed:
        backend: iptables
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_packet_filter: cmha firewall at boot}
        rule:
          chain: INPUT
          family: ipv4
          id: INPUT mgmt1
          match: {dports: '5405', proto: udp, source: 192.0.2.21}
    cmha firewall INPUT mgmt2:
      cmha_packet_filter.allowed:
        backend: iptables
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_packet_filter: cmha firewall at boot}
        rule:
          chain: INPUT
          family: ipv4
          id: INPUT mgmt2
          match: {dports: '5405', proto: udp, source: 192.0.2.22}
    cmha firewall OUTPUT mgmt1:
      cmha_packet_filter.allowed:
        backend: iptables
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_packet_filter: cmha firewall at boot}
        rule:
          chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt1
          match: {destination: 192.0.2.21, dports: '5405', proto: udp}
    cmha firewall OUTPUT mgmt2:
      cmha_packet_filter.allowed:
        backend: iptables
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_packet_filter: cmha firewall at boot}
        rule:
          chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt2
          match: {destination: 192.0.2.22, dports: '5405', proto: udp}
    cmha firewall at boot:
      cmha_packet_filter.kept:
        backend: iptables
        rules:
        - chain: INPUT
          family: ipv4
          id: INPUT mgmt1
          match: {dports: '5405', proto: udp, source: 192.0.2.21}
        - chain: INPUT
          family: ipv4
          id: INPUT mgmt2
          match: {dports: '5405', proto: udp, source: 192.0.2.22}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt1
          match: {destination: 192.0.2.21, dports: '5405', proto: udp}
        - chain: OUTPUT
          family: ipv4
          id: OUTPUT mgmt2
          match: {destination: 192.0.2.22, dports: '5405', proto: udp}
        save: false
        saved:
          ipv4: /etc/iptables/rules.v4
          ipv6: /etc/iptables/rules.v6
          loaded_by: [netfilter-persistent, iptables-persistent]
          package: iptables-persistent
          plugin: /usr/share/netfilter-persistent/plugins.d/15-ip4tables
  cmha.guard:
    cmha /etc/systemd/system/cloudera-scm-agent.service.d/cmha-guard.conf:
      file.managed:
        context: {restarts_unchecked: true}
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/cloudera-scm-agent.service.d/cmha-guard.conf
        onchanges_in:
        - {cmd: cmha systemd knows the start guard}
        require:
        - {file: cmha start guard}
        source: salt://cmha/files/guard/cmha-guard.conf
        template: jinja
        user: root
    cmha /etc/systemd/system/cmha-guard.service:
      file.managed:
        context: {restarts_unchecked: true}
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/cmha-guard.service
        onchanges_in:
        - {cmd: cmha systemd knows the start guard}
        require:
        - {file: cmha start guard}
        source: salt://cmha/files/guard/cmha-guard.service
        template: jinja
        user: root
    cmha start guard:
      file.managed:
        context: {alert_agent: /usr/lib/cmha/alert, directories: '''''', failover: '''salt-run cmha.failover
            mgmt site=east''', node: mgmt1, packages: '''cloudera-manager-agent cloudera-manager-daemons''',
          pause: '''salt-run cmha.pause mgmt site=east''', peer: mgmt2, peers_port: '''''', properties: '''''',
          recover: '''salt-run cmha.recover site=east''', resource: cloudera-scm-agent, resume: '''salt-run
            cmha.resume mgmt site=east''', roles_agent: /usr/lib/ocf/resource.d/cm/agent, service: cloudera-scm-agent,
          skipped: '''''', spool: /var/spool/cmha/alerts, units: cloudera-scm-agent}
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0755'
        name: /usr/lib/cmha/guard
        require:
        - {sls: cmha.packages}
        source: salt://cmha/files/guard/guard.jinja
        template: jinja
        user: root
    cmha systemd knows the start guard:
      cmd.run: {name: systemctl daemon-reload}
  cmha.heal:
    cmha healer:
      file.managed:
        context: [is_unit, library, python, settings]
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /usr/lib/cmha/heal
        require:
        - {sls: cmha.packages}
        source: salt://cmha/files/heal/heal.jinja
        template: jinja
        user: root
    cmha healer runs:
      service.running:
        enable: true
        name: cmha-heal
        watch:
        - {file: cmha healer}
        - {file: cmha healer's service}
    cmha healer's service:
      file.managed:
        group: root
        mode: '0644'
        name: /etc/systemd/system/cmha-heal.service
        require:
        - {file: cmha healer}
        source: salt://cmha/files/heal/cmha-heal.service
        user: root
  cmha.hold:
    cmha /etc/systemd/system/cloudera-scm-agent.service.d/cmha-hold.conf:
      file.managed:
        context:
          services: [cloudera-scm-agent]
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/cloudera-scm-agent.service.d/cmha-hold.conf
        onchanges_in:
        - {cmd: cmha systemd reports a stop by hand}
        require:
        - {sls: cmha.identity}
        source: salt://cmha/files/hold/cmha-hold.conf
        template: jinja
        user: root
    cmha /etc/systemd/system/cmha-hold@.service:
      file.managed:
        context:
          services: [cloudera-scm-agent]
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/cmha-hold@.service
        onchanges_in:
        - {cmd: cmha systemd reports a stop by hand}
        require:
        - {sls: cmha.identity}
        source: salt://cmha/files/hold/cmha-hold@.service
        template: jinja
        user: root
    cmha /etc/systemd/system/multi-user.target.d/cmha-hold.conf:
      file.managed:
        context:
          services: [cloudera-scm-agent]
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/multi-user.target.d/cmha-hold.conf
        onchanges_in:
        - {cmd: cmha systemd reports a stop by hand}
        require:
        - {sls: cmha.identity}
        source: salt://cmha/files/hold/cmha-hold-at-boot.conf
        template: jinja
        user: root
    cmha systemd reports a stop by hand:
      cmd.run: {name: systemctl daemon-reload && systemctl start cmha-hold@cloudera-scm-agent.service}
  cmha.identity:
    cmha whose cluster is here:
      cmha_corosync.no_other_cluster:
        name: mgmt
        nodes:
        - address: 192.0.2.21
          addresses: [192.0.2.21]
          id: mgmt1
          name: mgmt1
          nodeid: 1
        - address: 192.0.2.22
          addresses: [192.0.2.22]
          id: mgmt2
          name: mgmt2
          nodeid: 2
        require_in:
        - {sls: cmha.no_alerts}
        - {sls: cmha.no_boot}
        - {sls: cmha.no_guard}
        - {sls: cmha.no_heal}
        - {sls: cmha.no_hold}
        - {sls: cmha.no_vote}
  cmha.managed:
    cmha cluster manages cloudera-scm-agent:
      cmha_maintenance.left:
        name: cloudera-scm-agent
        nodes: [mgmt1, mgmt2]
        timeout: 120
  cmha.manual_fencing:
    cmha agent for manual fencing:
      file.managed:
        group: root
        mode: '0755'
        name: /usr/sbin/fence_cmha_manual
        require:
        - {sls: cmha.identity}
        source: salt://cmha/files/fence_cmha_manual
        user: root
  cmha.no_alerts:
    cmha no /usr/lib/cmha/alert:
      file.absent:
        name: /usr/lib/cmha/alert
        require:
        - {cmha_minion_beacon: cmha no beacon cmha_alerts}
        - {cmha_minion_beacon: cmha no beacon cmha_watch}
    cmha no /var/spool/cmha/alerts:
      file.absent:
        name: /var/spool/cmha/alerts
        require:
        - {cmha_minion_beacon: cmha no beacon cmha_alerts}
        - {cmha_minion_beacon: cmha no beacon cmha_watch}
    cmha no /var/spool/cmha/alerts.journal:
      file.absent:
        name: /var/spool/cmha/alerts.journal
        require:
        - {cmha_minion_beacon: cmha no beacon cmha_alerts}
        - {cmha_minion_beacon: cmha no beacon cmha_watch}
    cmha no beacon cmha_alerts:
      cmha_minion_beacon.absent: {name: cmha_alerts}
    cmha no beacon cmha_watch:
      cmha_minion_beacon.absent: {name: cmha_watch}
  cmha.no_boot:
    cmha no /etc/systemd/system/cmha-boot.service:
      file.absent:
        name: /etc/systemd/system/cmha-boot.service
        require:
        - {file: cmha no mark of a clean shutdown}
        require_in:
        - {cmha_daemons: cmha pacemaker is known without them}
    cmha no /etc/systemd/system/pacemaker.service.d/cmha.conf:
      file.absent:
        name: /etc/systemd/system/pacemaker.service.d/cmha.conf
        require:
        - {file: cmha no mark of a clean shutdown}
        require_in:
        - {cmha_daemons: cmha pacemaker is known without them}
    cmha no /usr/lib/cmha/pacemaker-stopped:
      file.absent:
        name: /usr/lib/cmha/pacemaker-stopped
        require:
        - {file: cmha no mark of a clean shutdown}
        require_in:
        - {cmha_daemons: cmha pacemaker is known without them}
    cmha no lock of cmha-boot:
      file.absent:
        name: /var/lock/subsys/cmha-boot
        require:
        - {cmha_daemons: cmha no start after a clean shutdown}
    cmha no mark of a clean shutdown:
      file.absent:
        name: /var/lib/cmha
        require:
        - {cmha_daemons: cmha no start after a clean shutdown}
    cmha no start after a clean shutdown:
      cmha_daemons.not_at_boot: {may_be_missing: true, name: cmha-boot}
    cmha pacemaker is known without them:
      cmha_daemons.known: {name: pacemaker}
  cmha.packages:
    cmha packages:
      cmha_daemons.installed:
        command: crm
        daemons: [corosync, pacemaker]
        pkgs: [corosync, pacemaker, pacemaker-cli-utils, crmsh, iptables]
        reload_modules: true
        require:
        - {sls: cmha.identity}
        versions: {}
  cmha.qnetd:
    cmha qnetd authority:
      cmd.run:
        creates: /etc/corosync/qnetd/nssdb/qnetd-cacert.crt
        name: corosync-qnetd-certutil -i
        require:
        - {pkg: cmha qnetd package}
    cmha qnetd package:
      pkg.installed: {name: corosync-qnetd}
    cmha qnetd reads its authority:
      file.directory:
        dir_mode: '0750'
        file_mode: '0640'
        group: coroqnetd
        name: /etc/corosync/qnetd/nssdb
        onchanges:
        - {cmd: cmha qnetd authority}
        onlyif: getent group coroqnetd
        recurse: [group, mode]
    cmha qnetd runs:
      service.running:
        enable: true
        name: corosync-qnetd
        require:
        - {file: cmha qnetd reads its authority}
        watch:
        - {cmd: cmha qnetd authority}
  cmha.qnetd_firewall:
    cmha qnetd firewall:
      test.nop: {}
  cmha.resource:
    cmha resource agent answers:
      cmha_resource_agent.answers:
        name: ocf:cm:agent
        params: {}
        require:
        - {sls: cmha.packages}
  cmha.sbd_guard:
    cmha cluster counts on no SBD that would not end this host:
      cmha_maintenance.entered_for_sbd: {name: cloudera-scm-agent}
  cmha.server:
    cmha ocf server agent:
      file.managed:
        check_cmd: sh -n
        context: {agent_port: null, port: null, service: cloudera-scm-agent}
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0755'
        name: /usr/lib/ocf/resource.d/cm/server
        require:
        - {sls: cmha.packages}
        - {pkg: cmha server agent asks by}
        require_in:
        - {cmha_resource_agent: cmha resource agent answers}
        source: salt://cmha/files/server.jinja
        template: jinja
        user: root
    cmha server agent asks by:
      pkg.installed:
        name: curl
        require:
        - {sls: cmha.identity}
        unless: command -v curl
  cmha.shared_key:
    cmha shared key:
      cmha_corosync.key_taken:
        name: /etc/corosync/authkey
        require:
        - {sls: cmha.identity}
        - {sls: cmha.packages}
  cmha.start:
    cmha both nodes have joined:
      crm.joined:
        name: mgmt
        nodes:
        - address: 192.0.2.21
          addresses: [192.0.2.21]
          id: mgmt1
          name: mgmt1
          nodeid: 1
        - address: 192.0.2.22
          addresses: [192.0.2.22]
          id: mgmt2
          name: mgmt2
          nodeid: 2
        require:
        - {cmha_daemons: cmha corosync runs}
        timeout: 120
    cmha corosync runs:
      cmha_daemons.running:
        name: corosync
        require:
        - {cmha_corosync: cmha packaged cluster}
    cmha corosync.conf is applied:
      cmha_corosync.applied:
        name: mgmt
        onchanges:
        - {cmha_daemons: cmha corosync runs}
        require:
        - {crm: cmha two nodes online}
    cmha pacemaker runs:
      cmha_daemons.running:
        name: pacemaker
        require:
        - {crm: cmha both nodes have joined}
    cmha packaged cluster:
      cmha_corosync.packaged_cluster_absent:
        name: mgmt
        nodes:
        - address: 192.0.2.21
          addresses: [192.0.2.21]
          id: mgmt1
          name: mgmt1
          nodeid: 1
        - address: 192.0.2.22
          addresses: [192.0.2.22]
          id: mgmt2
          name: mgmt2
          nodeid: 2
    cmha two nodes online:
      crm.online:
        name: mgmt
        nodes:
        - address: 192.0.2.21
          addresses: [192.0.2.21]
          id: mgmt1
          name: mgmt1
          nodeid: 1
        - address: 192.0.2.22
          addresses: [192.0.2.22]
          id: mgmt2
          name: mgmt2
          nodeid: 2
        require:
        - {cmha_daemons: cmha corosync runs}
        - {cmha_daemons: cmha pacemaker runs}
        timeout: 120
  cmha.stopped:
    cmha cluster is stopped:
      test.show_notification: {text: 'The cluster mgmt does not run on mgmt1, and highstate does not start
          it. On the master, "salt-run cmha.recover site=east" shows what is known about the cause, and
          how to recover. If the cluster has never run, build it with: salt-run state.orch cmha.orchestrate
          pillar=''{cmha_only: {sites: east, pair: mgmt}}'''}
  cmha.upgrades:
    cmha no unattended restart:
      file.managed:
        contents: |
          # Kept by Salt, cmha: not after an upgrade of a library. See docs/operations.md
          $nrconf{override_rc}{qr(^(corosync|pacemaker|sbd|cloudera-scm-))} = 0;
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/needrestart/conf.d/cmha.conf
        require:
        - {sls: cmha.identity}
        require_in:
        - {cmha_daemons: cmha packages}
        user: root
    cmha no unattended upgrade:
      file.managed:
        contents: |
          // Kept by Salt, cmha: an upgrade of these restarts them. See docs/operations.md
          Unattended-Upgrade::Package-Blacklist { "^corosync"; "^pacemaker"; "^sbd$"; "^cloudera-manager-";
            "^lib(cfg|cmap|corosync-common|cpg|knet|nozzle|qb|quorum|sam|votequorum)[0-9]";
            "^lib(cib|crm[a-z]*|lrmd|pacemaker|pe-rules|pe-status|stonithd)[0-9]"; };
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/apt/apt.conf.d/52cmha
        require:
        - {sls: cmha.identity}
        require_in:
        - {cmha_daemons: cmha packages}
        user: root
  cmha.verify:
    cmha cloudera-scm-agent runs once:
      crm.started:
        name: cloudera-scm-agent
        nodes: [mgmt1, mgmt2]
        port: null
        timeout: 600
  cmha.vote:
    cmha /etc/systemd/system/cmha-vote.service:
      file.managed:
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /etc/systemd/system/cmha-vote.service
        onchanges_in:
        - {cmd: cmha vote is kept by the new script}
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_daemons: cmha vote is known as its files say}
        source: salt://cmha/files/vote/cmha-vote.service
        user: root
    cmha /usr/lib/cmha/vote:
      file.managed:
        dir_mode: '0755'
        group: root
        makedirs: true
        mode: '0644'
        name: /usr/lib/cmha/vote
        onchanges_in:
        - {cmd: cmha vote is kept by the new script}
        require:
        - {sls: cmha.packages}
        require_in:
        - {cmha_daemons: cmha vote is known as its files say}
        source: salt://cmha/files/vote/vote
        user: root
    cmha vote is kept:
      cmd.run:
        name: systemctl --job-mode=ignore-requirements start cmha-vote.service
        onlyif: systemctl --quiet is-active corosync.service && ! systemctl --quiet is-active cmha-vote.service
        require:
        - {cmd: cmha vote is kept by the new script}
    cmha vote is kept by the new script:
      cmd.run:
        name: systemctl --job-mode=ignore-requirements try-restart cmha-vote.service
        onlyif: systemctl --quiet is-active cmha-vote.service
        require:
        - {cmha_daemons: cmha vote starts with Corosync}
    cmha vote is known as its files say:
      cmha_daemons.known: {name: cmha-vote}
    cmha vote starts with Corosync:
      cmha_daemons.at_boot:
        from_package: true
        name: cmha-vote
        require:
        - {cmha_daemons: cmha vote is known as its files say}
  cmha.waiting:
    cmha corosync.conf waits for the orchestration:
      test.show_notification: {text: 'mgmt1 has no key for Corosync yet, so corosync.conf isn''t written.
          To give the host its pair''s key, run: salt-run state.orch cmha.orchestrate pillar=''{cmha_only:
          {sites: east, pair: mgmt}}'''}
