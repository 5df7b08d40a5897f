# Three members of an internet exchange share one LAN and learn all routes from each other.
name: exchange
topology:
  kinds:
    linux:
      image: ${FRR_IMAGE:-frrouting/frr:v8.4.1}
      binds:
        - ../shared/bgp.daemons:/etc/frr/daemons
        - __clabNodeName__.conf:/etc/frr/frr.conf
  nodes:
    peer1: {kind: linux}
    peer2: {kind: linux}
    peer3: {kind: linux}
    ixp-net:
      kind: bridge
  links:
    - endpoints: ["peer1:eth1", "ixp-net:port1"]
    - endpoints: ["peer2:eth1", "ixp-net:port2"]
    - endpoints: ["peer3:eth1", "ixp-net:port3"]
