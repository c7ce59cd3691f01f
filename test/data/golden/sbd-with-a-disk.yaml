debian-11: {}
debian-12:
  cmha SBD can run here:
    cmha_sbd.can_run:
      name: cmf
      require:
      - {sls: cmha.packages}
      wanted:
        disks: [/dev/disk/by-id/scsi-3600a0b80]
        settings: {SBD_DEVICE: '"/dev/disk/by-id/scsi-3600a0b80"', SBD_PACEMAKER: 'yes', SBD_WATCHDOG_DEV: /dev/watchdog,
          SBD_WATCHDOG_TIMEOUT: '15'}
        timeout: 15
  cmha SBD starts with Corosync:
    cmha_daemons.at_boot:
      from_package: true
      name: sbd
      require:
      - {cmha_sbd: cmha SBD's settings}
  cmha SBD's disks:
    cmha_sbd.disks_prepared:
      disks: [/dev/disk/by-id/scsi-3600a0b80]
      here: true
      name: cmf
      require:
      - {cmha_daemons: cmha SBD's packages}
      require_in:
      - {cmha_sbd: cmha SBD's settings}
      watchdog: 15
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
      settings: {SBD_DEVICE: '"/dev/disk/by-id/scsi-3600a0b80"', SBD_PACEMAKER: 'yes', SBD_WATCHDOG_DEV: /dev/watchdog,
        SBD_WATCHDOG_TIMEOUT: '15'}
  packages: [corosync, pacemaker, pacemaker-cli-utils, iptables, fence-agents]
debian-13:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  packages: [corosync, pacemaker, pacemaker-cli-utils, iptables]
debian-14:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  packages: [corosync, pacemaker, pacemaker-cli-utils, iptables]
leap-42:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables, fence-agents]
rhel-10:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, nftables]
rhel-6:
  cmha SBD can run here: isn't there
  cmha SBD starts with Corosync: isn't there
  cmha SBD's disks: isn't there
  cmha SBD's packages: isn't there
  cmha SBD's settings: isn't there
  cmha pillar:
    test.fail_without_changes: {comment: 'cms1: SBD (fencing:sbd) needs systemd, and this host has upstart;
        use another fence agent'}
  packages: null
rhel-7:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
rhel-8:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables]
rhel-9:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables-nft]
sles-11:
  cmha SBD can run here: isn't there
  cmha SBD starts with Corosync: isn't there
  cmha SBD's disks: isn't there
  cmha SBD's packages: isn't there
  cmha SBD's settings: isn't there
  cmha pillar:
    test.fail_without_changes: {comment: 'cms1: SBD (fencing:sbd) needs systemd, and this host has sysvinit;
        use another fence agent'}
  packages: null
sles-12:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables, fence-agents]
sles-15:
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, iptables, fence-agents]
sles-16:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, nftables]
tumbleweed:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  cmha SBD's settings:
    cmha_sbd.configured: {name: /etc/sysconfig/sbd}
  packages: [corosync, pacemaker, nftables]
ubuntu-14.04:
  cmha SBD can run here: isn't there
  cmha SBD starts with Corosync: isn't there
  cmha SBD's disks: isn't there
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
ubuntu-24.04:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  packages: [corosync, pacemaker, pacemaker-cli-utils, iptables]
ubuntu-25.10:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  packages: [corosync, pacemaker, pacemaker-cli-utils, iptables]
ubuntu-26.04:
  cmha SBD's packages:
    cmha_daemons.installed:
      pkgs: [sbd, fence-agents-sbd]
  packages: [corosync, pacemaker, pacemaker-cli-utils, iptables]
