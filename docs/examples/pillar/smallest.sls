# The smallest site that fails over by itself. qnetd names a third minion, such as the database's, which needs no pillar.
# Change the site's name, the minion ids and the addresses. See docs/install.md.
cmha:
  site: east
  qnetd: db1.example.com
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
