# The Management Service alone, where the servers use Cloudera Manager's own high availability (7.7.1 and later).
# Change the site's name, the minion ids, the addresses, the balancer's name and the BMCs' login.
# Encrypt the password as production.sls does. See docs/cloudera-manager.md, Its own high availability.
cmha:
  site: east
  pairs:
    mgmt:
      role: agent
      cluster_name: mgmt
      client_address: mgmt.example.com     # the load balancer in front of the two MGMT hosts
      nodes:
        mgmt1.example.com: {nodeid: 1, address: 10.1.0.21}
        mgmt2.example.com: {nodeid: 2, address: 10.1.0.22}
  fencing:
    agent: fence_ipmilan
    params: {lanplus: true, username: fencer, password: secret}
    nodes:                                 # the address of each host's BMC
      mgmt1.example.com: {ip: 10.2.0.21}
      mgmt2.example.com: {ip: 10.2.0.22}
