# Where platforms differ: data only. What is nearer to a host wins: default, then the grain os_family, then
# the grain os, then one of its releases, by the grain osmajorrelease. A rebuild of a distribution has the
# family and the releases of the original. A release that isn't here is treated as the newest one here that is
# older, with a warning; a family that isn't here, and what is older than all, is a platform that cmha doesn't
# know. test/data/platforms/ has what hosts report, test/data/golden/ what cmha then does.
#
#   family              whose sections a section's hosts have too
#   rolling             the name of a distribution whose releases are days: all from this one on are the same
#   packages            what is installed: for the cluster; for people (cmha:crmsh); for the firewall, by
#                       backend, where it has rules to write (firewalld and ufw are never installed: they
#                       would close what else the host offers); for a quorum device, where the
#                       cluster has one
#   fence_agents        the package of all fence agents; with {agent} where each has its own
#   fence_plugins       the package of cluster-glue's agents, external/…; nothing where there is none
#   knet_plugins        the package of a plugin of knet, with {kind} (crypto, compress) and {model}; nothing
#                       where knet's library brings them all
#   crmsh_from          distribution; host: a repository that the host may have; or pillar: only one that
#                       pillar names. Where none has it, cmha does without it.
#   service_manager     what it starts with, where the grain init doesn't tell
#   firewall_backend    what rules are written for where no other packet filter is active
#   iptables_saved      where Salt saves iptables' rules (cmha:firewall:save), by family, and the services of
#                       which one loads them at boot; nothing where there is none. The package has that
#                       service, or the plugin without which the service loads nothing.
#   unattended          files that keep apart from the cluster what upgrades packages by itself, and what
#                       restarts their users; nothing where no such program is known
#   automatic           the file of settings of what upgrades packages by itself, where it has one file, and
#                       its option for packages to leave alone
#   defaults_file       of Corosync's init script
#   ocf_root            Pacemaker's own, below which resource agents are
#   corosync_major      which Corosync the distribution has, 1, 2 or 3 (.x), so which corosync.conf to write.
#                       What is installed, or would be by the host's package manager, decides before it.
default:
  packages:
    cluster: [corosync, pacemaker]
    crmsh: [crmsh]
    firewall: {iptables: [iptables], nftables: [nftables]}
    device: [corosync-qdevice]
  fence_agents: fence-agents
  fence_plugins: cluster-glue
  knet_plugins:
  crmsh_from: distribution
  service_manager: systemd
  firewall_backend: iptables
  iptables_saved: {}
  unattended: {}
  automatic: {}
  ocf_root: /usr/lib/ocf
  corosync_major: 3

Debian:
  # pacemaker only recommends the tools, which converge the CIB; elsewhere it brings them
  packages:
    cluster: [corosync, pacemaker, pacemaker-cli-utils]
  defaults_file: /etc/default/corosync
  iptables_saved:
    ipv4: /etc/iptables/rules.v4
    ipv6: /etc/iptables/rules.v6
    loaded_by: [netfilter-persistent, iptables-persistent]
    package: iptables-persistent
    plugin: /usr/share/netfilter-persistent/plugins.d/15-ip4tables
  unattended:
    upgrades: /etc/apt/apt.conf.d/52cmha
    restarts: /etc/needrestart/conf.d/cmha.conf
  releases:
    11: {}
    12: {}
    13: &one_for_each_agent {fence_agents: 'fence-agents-{agent}'}
    14: *one_for_each_agent

Ubuntu:
  family: Debian
  releases:
    14: {service_manager: upstart, corosync_major: 2}
    16: {corosync_major: 2}
    18: {corosync_major: 2}
    20: {}
    22: {}
    24: *one_for_each_agent
    25: *one_for_each_agent
    26: *one_for_each_agent

# None of them has crmsh. On 6 and 7, hosts may have openSUSE's repository network:ha-clustering,
# which had builds for both, as the guide asks for.
RedHat:
  crmsh_from: host
  fence_agents: fence-agents-{agent}
  fence_plugins:
  knet_plugins: libknet1-{kind}-{model}-plugin
  defaults_file: /etc/sysconfig/corosync
  iptables_saved:
    ipv4: /etc/sysconfig/iptables
    ipv6: /etc/sysconfig/ip6tables
    loaded_by: [iptables, ip6tables]
    package: iptables-services
  automatic: {settings: /etc/dnf/automatic.conf, option: excludepkgs, instead_of: null}
  releases:
    6:
      service_manager: upstart
      corosync_major: 1
      fence_agents: fence-agents
      automatic: {settings: /etc/yum/yum-cron.conf, option: exclude, instead_of: /etc/yum.conf}
    7:
      corosync_major: 2
      automatic: {settings: /etc/yum/yum-cron.conf, option: exclude, instead_of: /etc/yum.conf}
    8: {crmsh_from: pillar}
    9:
      crmsh_from: pillar
      packages:
        firewall: {iptables: [iptables-nft]}
    10:
      crmsh_from: pillar
      firewall_backend: nftables
      packages:
        firewall: {iptables: [iptables-nft]}

# The three packages are in the High Availability Extension.
Suse:
  knet_plugins: libknet1-{kind}-{model}-plugin
  defaults_file: /etc/sysconfig/corosync
  releases:
    11: {service_manager: sysvinit, corosync_major: 1}
    12: {corosync_major: 2}
    15: {corosync_major: 2}
    16: &suse_16 {firewall_backend: nftables, fence_agents: 'fence-agents-{agent}', fence_plugins: null}
    42: {corosync_major: 2}  # openSUSE Leap 42, which is SLES 12
    20150101: {<<: *suse_16, rolling: Tumbleweed}

# Where service managers differ, by the grain init: the host's own, whatever its distribution starts with.
#   agent_stop  how cloudera-scm-agent stops the roles' processes too. systemd-based agents don't know
#               hard_stop_confirmed; they are told next_stop_hard before the stop. Where the agent is a
#               unit of systemd and has no init script, nothing can be told to it; its roles end with the
#               unit of their supervisor. The resource agent finds that out itself, at each call.
#   boot_files  what start_on_boot: after_clean_shutdown is made of, from cmha/files/boot. Upstart calls
#               init scripts as SysV's init does.
service_managers:
  systemd:
    agent_stop: next_stop_hard
    boot_files: &systemd_boot_files
      /usr/lib/cmha/pacemaker-stopped: {source: pacemaker-stopped, mode: '0755'}
      /etc/systemd/system/pacemaker.service.d/cmha.conf: {source: pacemaker.conf, mode: '0644'}
      /etc/systemd/system/cmha-boot.service: {source: cmha-boot.service, mode: '0644'}
  systemd unit:
    agent_stop: stop_supervisord
    boot_files: *systemd_boot_files
  sysvinit:
    agent_stop: hard_stop_confirmed
    boot_files: &init_script
      /etc/init.d/cmha-boot: {source: cmha-boot.init, mode: '0755'}
  upstart:
    agent_stop: hard_stop_confirmed
    boot_files: *init_script
