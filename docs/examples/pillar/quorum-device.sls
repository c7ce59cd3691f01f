# A site with a third host, as in smallest.sls, where pillar names that host's address and the device's settings.
# Change the site's name, the minion ids and the addresses, also those of the third host, which needs no pillar.
# See docs/fencing.md, Quorum device.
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
  qnetd: third.example.com          # its minion id, so that cmha sets it up
  corosync:
    quorum:
      device:
        model: net
        votes: 1
        net:
          host: 10.1.0.9            # its address
          algorithm: ffsplit
          tls: required
