# A site without BMCs or a third host. Each pair needs a small, empty disk that its hosts share.
# Change the site's name, the minion ids, the addresses and the two disks. See docs/fencing.md, SBD.
cmha:
  site: east
  pairs:
    cms:
      role: server
      cluster_name: cmf
      nodes:
        cms1.example.com: {nodeid: 1, address: 10.1.0.11}
        cms2.example.com: {nodeid: 2, address: 10.1.0.12}
      fencing:
        sbd:
          SBD_DEVICE: /dev/disk/by-id/scsi-3600a0b80       # or a list of up to three
    mgmt:
      role: agent
      cluster_name: mgmt
      nodes:
        mgmt1.example.com: {nodeid: 1, address: 10.1.0.21}
        mgmt2.example.com: {nodeid: 2, address: 10.1.0.22}
      fencing:
        sbd:
          SBD_DEVICE: /dev/disk/by-id/scsi-3600a0b81
