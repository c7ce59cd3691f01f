debian-11: {}
debian-12:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        agent: lsb:cloudera-scm-server
        daemons: [corosync, pacemaker]
        iptables: [iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null
            || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT, iptables
            -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null || iptables
            -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT, iptables -w -C OUTPUT
            -d 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null || iptables -w -I
            OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT, iptables -w -C OUTPUT
            -d 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null || iptables -w -I
            OUTPUT -d 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT]
        is_softdog: true
        node: cms1
        wait: 25
      dir_mode: '0755'
      group: root
      makedirs: true
      mode: '0644'
      name: /etc/systemd/system/cmha-quorum.service
      require:
      - {cmha_daemons: cmha SBD's packages}
      require_in:
      - {cmha_daemons: cmha SBD is known as its files say}
      source: salt://cmha/files/sbd/cmha-quorum.service
      template: jinja
      user: root
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        agent: lsb:cloudera-scm-server
        daemons: [corosync, pacemaker]
        iptables: [iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null
            || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT, iptables
            -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null || iptables
            -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT, iptables -w -C OUTPUT
            -d 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null || iptables -w -I
            OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT, iptables -w -C OUTPUT
            -d 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null || iptables -w -I
            OUTPUT -d 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT]
        is_softdog: true
        node: cms1
        wait: 25
      dir_mode: '0755'
      group: root
      makedirs: true
      mode: '0644'
      name: /etc/systemd/system/cmha-reset.service
      require:
      - {cmha_daemons: cmha SBD's packages}
      require_in:
      - {cmha_daemons: cmha SBD is known as its files say}
      source: salt://cmha/files/sbd/cmha-reset.service
      template: jinja
      user: root
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        agent: lsb:cloudera-scm-server
        daemons: [corosync, pacemaker]
        iptables: [iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null
            || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT, iptables
            -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null || iptables
            -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT, iptables -w -C OUTPUT
            -d 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null || iptables -w -I
            OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports 5405 -j ACCEPT, iptables -w -C OUTPUT
            -d 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT 2>/dev/null || iptables -w -I
            OUTPUT -d 192.0.2.12/32 -p udp -m multiport --dports 5405 -j ACCEPT]
        is_softdog: true
        node: cms1
        wait: 25
      dir_mode: '0755'
      group: root
      makedirs: true
      mode: '0644'
      name: /etc/systemd/system/sbd.service.d/cmha.conf
      require:
      - {cmha_daemons: cmha SBD's packages}
      require_in:
      - {cmha_daemons: cmha SBD is known as its files say}
      source: salt://cmha/files/sbd/sbd.conf
      template: jinja
      user: root
  cmha /usr/lib/cmha/quorum:
    file.managed:
      dir_mode: '0755'
      group: root
      makedirs: true
      mode: '0644'
      name: /usr/lib/cmha/quorum
      require:
      - {cmha_daemons: cmha SBD's packages}
      require_in:
      - {cmha_daemons: cmha SBD is known as its files say}
      source: salt://cmha/files/sbd/quorum
      user: root
  cmha /usr/lib/cmha/softdog:
    file.managed:
      dir_mode: '0755'
      group: root
      makedirs: true
      mode: '0644'
      name: /usr/lib/cmha/softdog
      require:
      - {cmha_daemons: cmha SBD's packages}
      require_in:
      - {cmha_daemons: cmha SBD is known as its files say}
      source: salt://cmha/files/sbd/softdog
      user: root
  cmha SBD can run here:
    cmha_sbd.can_run:
      name: cmf
      require:
      - {sls: cmha.packages}
      wanted:
        disks: []
        names: {cms1: cms1, cms2: cms2}
        settings: {SBD_DEVICE: null, SBD_OPTS: '"-n cms1"', SBD_PACEMAKER: 'yes', SBD_WATCHDOG_DEV: /run/cmha-softdog,
          SBD_WATCHDOG_TIMEOUT: '5'}
        starts_after_reset: true
        sync_timeout: null
        timeout: null
        unit: {is_softdog: true, node: cms1, wait: 25}
  cmha SBD is known as its files say:
    cmha_daemons.known:
      names: [sbd, cmha-quorum]
  cmha SBD starts with Corosync:
    cmha_daemons.at_boot:
      from_package: true
      name: sbd
      require:
      - {cmha_sbd: cmha SBD's settings}
  cmha SBD's packages:
    cmha_daemons.installed:
      daemons: [corosync, pacemaker, sbd]
      pkgs: [sbd]
      require:
      - {cmha_sbd: cmha SBD can run here}
  cmha SBD's settings:
    cmha_sbd.configured:
      name: /etc/default/sbd
      require:
      - {cmha_daemons: cmha SBD is known as its files say}
      settings: {SBD_DEVICE: null, SBD_OPTS: '"-n cms1"', SBD_PACEMAKER: 'yes', SBD_WATCHDOG_DEV: /run/cmha-softdog,
        SBD_WATCHDOG_TIMEOUT: '5'}
      waits: false
  cmha quorum is followed by the new script:
    cmd.run:
      name: systemctl try-restart cmha-quorum.service
      onchanges:
      - {file: cmha /usr/lib/cmha/quorum}
      - {file: cmha /etc/systemd/system/cmha-quorum.service}
      onlyif: systemctl --quiet is-active cmha-quorum.service
      require:
      - {cmha_daemons: cmha SBD is known as its files say}
  cmha start after a reset:
    cmha_daemons.at_boot:
      from_package: true
      name: cmha-reset
      require:
      - {cmha_daemons: cmha SBD is known as its files say}
  packages: [corosync, pacemaker, pacemaker-cli-utils, iptables]
debian-13: {}
debian-14: {}
leap-42:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
rhel-10:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: []
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: []
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: []
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, nftables]
rhel-6:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
rhel-7:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
rhel-8:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
rhel-9:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables-nft]
sles-11:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
sles-12:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
sles-15:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
sles-16:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: []
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: []
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: []
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, nftables]
tumbleweed:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: []
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: []
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: []
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, nftables]
ubuntu-14.04:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
ubuntu-16.04:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
ubuntu-18.04:
  cmha /etc/systemd/system/cmha-quorum.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/cmha-reset.service:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
  cmha /etc/systemd/system/sbd.service.d/cmha.conf:
    file.managed:
      context:
        iptables: ['iptables -w -C INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT
            2>/dev/null || iptables -w -I INPUT -s 192.0.2.11/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT', 'iptables -w -C INPUT -s 192.0.2.12/32 -p udp -m multiport --dports 5404,5405
            -j ACCEPT 2>/dev/null || iptables -w -I INPUT -s 192.0.2.12/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.11/32 -p udp -m multiport --dports
            5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.11/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT', 'iptables -w -C OUTPUT -d 192.0.2.12/32 -p udp -m multiport
            --dports 5404,5405 -j ACCEPT 2>/dev/null || iptables -w -I OUTPUT -d 192.0.2.12/32 -p udp
            -m multiport --dports 5404,5405 -j ACCEPT']
ubuntu-20.04: {}
ubuntu-22.04: {}
ubuntu-24.04: {}
ubuntu-25.10: {}
ubuntu-26.04: {}
