# A first site on hosts with a BMC (iDRAC, iLO, XCC). Its password is in the clear; production.sls encrypts it.
# Change the site's name, the minion ids, the hosts' and the BMCs' addresses, and the BMCs' login.
# See docs/fencing.md, IPMI.
cmha:
  site: east
  pairs:
    cms:
      role: server
      cluster_name: cmf
      nodes:
        cms1.example.com: {nodeid: 1, address: 10.1.0.11}
        cms2.example.com: {nodeid: 2, address: 10.1.0.12}
    mgmt:
      role: agent
      cluster_name: mgmt
      nodes:
        mgmt1.example.com: {nodeid: 1, address: 10.1.0.21}
        mgmt2.example.com: {nodeid: 2, address: 10.1.0.22}
  fencing:
    agent: fence_ipmilan
    params: {lanplus: true, username: fencer, password: secret}
    nodes:                                 # the address of each host's BMC
      cms1.example.com: {ip: 10.2.0.11}
      cms2.example.com: {ip: 10.2.0.12}
      mgmt1.example.com: {ip: 10.2.0.21}
      mgmt2.example.com: {ip: 10.2.0.22}
