# The smallest site, for a first try. It has no fencing, so a network cut causes split brain.
# Change the site's name, the minion ids and the addresses. See docs/install.md.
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
