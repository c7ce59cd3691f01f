# What a pair has unless pillar says otherwise. pillar.example explains every key.
corosync:
  totem:
    version: 2
    # Only where pillar turns encryption off: see _utils/_cmha/pillar/corosync_settings.py
    secauth: 'off'
    transport: udpu
  quorum:
    provider: corosync_votequorum
    two_node: 1
  logging:
    fileline: 'off'
    to_logfile: 'yes'
    to_syslog: 'yes'
    logfile: /var/log/cluster/corosync.log
    debug: 'off'
    timestamp: 'on'

# Where pillar declares a quorum device (corosync:quorum:device): a vote that is ignored decides nothing.
with_device:
  pacemaker: {properties: {no-quorum-policy: stop}}

# Where the watchdogs fence, which have to outlast the wait for the device's vote. With Corosync's own 10 s
# and 30 s, a failover would take half a minute longer.
with_watchdog:
  corosync: {quorum: {device: {timeout: 5000, sync_timeout: 15000}}}

firewall:
  enabled: true
  backend: auto
  sources: pair
  save: false

pacemaker:
  properties:
    no-quorum-policy: ignore
    stonith-enabled: true
  rsc_defaults:
    resource-stickiness: 100
  op_defaults: {}
  primitives: {}
  # Without a choice of events it is called for those of nodes, fencing and resources; a choice can't be
  # made before Pacemaker 1.1.18.
  alerts:
    cmha:
      path: /usr/lib/cmha/alert
      recipients: {cmha-recipient-1: /var/spool/cmha/alerts}
  absent: {}
  purge: false

alerts: true

start_on_boot: never

timeouts:
  online: 120
  started: 600

versions: {}

crmsh:
  install: true
  repository: {}
agent_processes: '^(SUPERVISOR_PROCESS_NAME=|CONF_DIR=/.*/)[0-9]+-cloudera-mgmt-'

preflight:
  clock_difference: 5
  ignore: []

# What a pair has by default when its primitive's agent is this one
agents:
  ocf:cm:server:
    primitive:
      operations:
        # it ends when the page is there, and waits for another server's claim on the database to run out
        start: {timeout: 900s}
        monitor: {interval: 30s, timeout: 120s}
    timeouts:
      started: 1200

roles:
  server:
    service: cloudera-scm-server
    resource: cloudera-scm-server
    port: 7180
    pacemaker:
      primitives:
        cloudera-scm-server:
          # an init script's may become a unit's, see cmha_site.site
          agent: lsb:cloudera-scm-server
          operations:
            start: {timeout: 300s}
            stop: {timeout: 300s}
            monitor: {interval: 30s, timeout: 60s}
  agent:
    service: cloudera-scm-agent
    resource: cloudera-scm-agent
    pacemaker:
      primitives:
        cloudera-scm-agent:
          agent: ocf:cm:agent
          operations:
            start: {timeout: 300s}
            stop: {timeout: 300s}
            monitor: {interval: 30s, timeout: 60s}
