# The settings of Cloudera's guide: no fencing and no key. A network cut causes split brain, and can damage the shared data.
# Change the site's name, the minion ids and the addresses. See docs/guide.md.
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
  pacemaker:
    properties:
      stonith-enabled: false
  corosync:
    totem:
      secauth: 'off'
