# A site on VMware vSphere, where vCenter fences the virtual machines.
# Change the site's name, the minion ids, the addresses, vCenter's address and login, and each plug.
# Encrypt the password as production.sls does. See docs/fencing.md, VMware vSphere.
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
    agent: fence_vmware_rest
    params: {ip: vcenter.example.com, ssl: true, username: fencer@vsphere.local, password: secret}
    nodes:                                 # each virtual machine's name in vCenter
      cms1.example.com: {plug: cms1}
      cms2.example.com: {plug: cms2}
      mgmt1.example.com: {plug: mgmt1}
      mgmt2.example.com: {plug: mgmt2}
