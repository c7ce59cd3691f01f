debian-11: {}
debian-12:
  cmha SBD can run here:
    cmha_sbd.can_run:
      name: cmf
      require:
      - {sls: cmha.packages}
      wanted:
        disks: []
        settings: {SBD_DEVICE: '""', SBD_PACEMAKER: 'yes', SBD_WATCHDOG_DEV: /dev/watchdog, SBD_WATCHDOG_TIMEOUT: '5'}
        timeout: null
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
      - {cmha_daemons: cmha SBD's packages}
      settings: {SBD_DEVICE: '""', SBD_PACEMAKER: 'yes', SBD_WATCHDOG_DEV: /dev/watchdog, SBD_WATCHDOG_TIMEOUT: '5'}
  packages: [corosync, pacemaker, pacemaker-cli-utils, iptables]
debian-13: {}
debian-14: {}
leap-42:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
rhel-10:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, nftables]
rhel-6:
  cmha SBD can run here: isn't there
  cmha SBD starts with Corosync: isn't there
  cmha SBD's packages: isn't there
  cmha SBD's settings: isn't there
  cmha pillar:
    test.fail_without_changes: {comment: 'cms1: SBD (fencing:sbd) needs systemd, and this host has upstart;
        use another fence agent'}
  packages: null
rhel-7:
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
  cmha SBD can run here: isn't there
  cmha SBD starts with Corosync: isn't there
  cmha SBD's packages: isn't there
  cmha SBD's settings: isn't there
  cmha pillar:
    test.fail_without_changes: {comment: 'cms1: SBD (fencing:sbd) needs systemd, and this host has sysvinit;
        use another fence agent'}
  packages: null
sles-12:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
sles-15:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
sles-16:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, nftables]
tumbleweed:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, nftables]
ubuntu-14.04:
  cmha SBD can run here: isn't there
  cmha SBD starts with Corosync: isn't there
  cmha SBD's packages: isn't there
  cmha SBD's settings: isn't there
  cmha pillar:
    test.fail_without_changes: {comment: 'cms1: SBD (fencing:sbd) needs systemd, and this host has upstart;
        use another fence agent'}
  packages: null
ubuntu-16.04: {}
ubuntu-18.04: {}
ubuntu-20.04: {}
ubuntu-22.04: {}
ubuntu-24.04: {}
ubuntu-25.10: {}
ubuntu-26.04: {}
