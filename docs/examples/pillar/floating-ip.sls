# A site without a load balancer: Pacemaker moves an address with each service, within the pair's subnet.
# Change the site's name, the minion ids, the addresses, and each pair's floating IP (twice) with its netmask.
# Also change qnetd, the minion id of a third host, such as the database's. See docs/recipes.md, A floating IP.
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
      client_address: 10.1.0.10
      pacemaker:
        primitives:
          cms-ip:
            agent: ocf:heartbeat:IPaddr2
            params: {ip: 10.1.0.10, cidr_netmask: 24}
            operations:
              monitor: {interval: 10s, timeout: 20s}
        colocations:
          with-cms-ip: {rsc: cloudera-scm-server, with-rsc: cms-ip, score: INFINITY}
        orders:
          cms-ip-first: {first: cms-ip, then: cloudera-scm-server, kind: Optional}
    mgmt:
      role: agent
      cluster_name: mgmt
      nodes:
        mgmt1.example.com: {nodeid: 1, address: 10.1.0.21}
        mgmt2.example.com: {nodeid: 2, address: 10.1.0.22}
      client_address: 10.1.0.20
      pacemaker:
        primitives:
          mgmt-ip:
            agent: ocf:heartbeat:IPaddr2
            params: {ip: 10.1.0.20, cidr_netmask: 24}
            operations:
              monitor: {interval: 10s, timeout: 20s}
        colocations:
          with-mgmt-ip: {rsc: cloudera-scm-agent, with-rsc: mgmt-ip, score: INFINITY}
        orders:
          mgmt-ip-first: {first: mgmt-ip, then: cloudera-scm-agent, kind: Optional}
