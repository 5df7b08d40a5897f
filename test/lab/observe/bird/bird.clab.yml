# b2 - b1 - f3: a BIRD router with one BIRD neighbor and one FRR neighbor. They run OSPF, BGP and BFD over IPv4 and IPv6.
# BFD is restarted because BIRD may try to bind an address just before the kernel has finished adding it.
name: bird

topology:
  defaults:
    kind: linux
  nodes:
    b1:
      image: chaos/bird
      binds: [b1.conf:/etc/bird/bird.conf:ro, common.conf:/etc/bird/common.conf:ro]
      exec:
        - ip address add 10.0.12.1/24 dev eth1
        - ip address add fd00:12::1/64 dev eth1 nodad
        - ip address add 10.0.13.1/24 dev eth2
        - birdc restart bfd1
    b2:
      image: chaos/bird
      binds: [b2.conf:/etc/bird/bird.conf:ro, common.conf:/etc/bird/common.conf:ro]
      exec:
        - ip address add 10.0.12.2/24 dev eth1
        - ip address add fd00:12::2/64 dev eth1 nodad
        - birdc restart bfd1
    f3:
      image: chaos/frr
      binds: [f3.conf:/etc/frr/frr.conf:ro]
      exec: [ip address add 10.0.13.3/24 dev eth1]
  links:
    - endpoints: [b1:eth1, b2:eth1]
    - endpoints: [b1:eth2, f3:eth1]
