# Four OSPF routers in a square, with a short path and a long path from the client to the server.
#
#   client -- r1 --direct-- r2 -- server
#             |             |
#             r4 ---------- r3
name: ospf-square

topology:
  defaults: { kind: linux }
  groups:
    routers:
      image: chaos/frr
      binds: [daemons:/etc/frr/daemons:ro, frr.conf:/etc/frr/frr.conf:ro]
    hosts: { image: chaos/linux }

  nodes:
    client:
      group: hosts
      exec: [ip address add 10.0.1.10/24 dev eth1, ip route replace default via 10.0.1.1]
    r1:
      group: routers
      exec:
        - ip address add 10.0.12.1/24 dev eth1
        - ip address add 10.0.14.1/24 dev eth2
        - ip address add 10.0.1.1/24 dev eth3
    r2:
      group: routers
      exec:
        - ip address add 10.0.23.2/24 dev eth1
        - ip address add 10.0.12.2/24 dev eth2
        - ip address add 10.0.2.1/24 dev eth3
    r3:
      group: routers
      exec: [ip address add 10.0.34.3/24 dev eth1, ip address add 10.0.23.3/24 dev eth2]
    r4:
      group: routers
      exec: [ip address add 10.0.14.4/24 dev eth1, ip address add 10.0.34.4/24 dev eth2]
    server:
      group: hosts
      exec: [ip address add 10.0.2.10/24 dev eth1, ip route replace default via 10.0.2.1]

  links:
    - endpoints: [r1:eth1, r2:eth2]
      vars: { chaos: { name: direct } }
    - endpoints: [r2:eth1, r3:eth2]
    - endpoints: [r3:eth1, r4:eth2]
    - endpoints: [r4:eth1, r1:eth2]
    - endpoints: [client:eth1, r1:eth3]
    - endpoints: [server:eth1, r2:eth3]
