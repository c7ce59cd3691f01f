#!yaml|gpg
# A site for production: IPMI fencing, encrypted secrets and cluster traffic, a load balancer, and the API.
# Change the names, the addresses and the two logins, and paste your three PGP messages, with this indentation.
# Keep the first line. See docs/install.md, Go to production.
cmha:
  site: east
  pairs:
    cms:
      role: server
      cluster_name: cmf
      client_address: cms.example.com    # the load balancer, where status and failovers check too
      nodes:
        cms1.example.com: {nodeid: 1, address: 10.1.0.11}
        cms2.example.com: {nodeid: 2, address: 10.1.0.12}
    mgmt:
      role: agent
      cluster_name: mgmt
      client_address: mgmt.example.com
      nodes:
        mgmt1.example.com: {nodeid: 1, address: 10.1.0.21}
        mgmt2.example.com: {nodeid: 2, address: 10.1.0.22}
  fencing:
    agent: fence_ipmilan
    nodes:
      cms1.example.com: {ip: 10.2.0.11}
      cms2.example.com: {ip: 10.2.0.12}
      mgmt1.example.com: {ip: 10.2.0.21}
      mgmt2.example.com: {ip: 10.2.0.22}
    params:
      lanplus: true
      username: fencer
      password: |
        -----BEGIN PGP MESSAGE-----
        …
        -----END PGP MESSAGE-----
  api:                                   # optional: for the roles' health, and the Hadoop hosts' heartbeats
    url: https://cms.example.com:7183
    ca_file: /var/lib/cloudera-scm-agent/agent-cert/cm-auto-global_cacerts.pem
    username: cmha                       # create this user there, with the role Read-Only
    password: |
      -----BEGIN PGP MESSAGE-----
      …
      -----END PGP MESSAGE-----
  corosync:
    authkey: |
      -----BEGIN PGP MESSAGE-----
      …
      -----END PGP MESSAGE-----
  # crmsh: {install: false}              # on RHEL
  self_heal: true
  start_guard: true
  start_on_boot: after_clean_shutdown
  firewall: {save: true}                 # for iptables, and harmless with firewalld; not on SLES
