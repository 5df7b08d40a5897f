# FRR and BIRD, each with a session in the default VRF and one in the VRF red. Each accepts one of them as a dynamic neighbor.
# FRR also has an OSPF adjacency with BIRD.
name: bgp
topology:
  defaults:
    kind: linux
    exec: [ip link add red up type vrf table 10, ip link set eth2 master red]
  nodes:
    frr:
      image: chaos/frr
      binds: ['frr.conf:/etc/frr/frr.conf:ro']
      exec:
        - ip address add 10.0.1.1/30 dev eth1
        - ip address add 10.0.2.1/30 dev eth2
        - ip address add 10.1.1.1/32 dev lo
        - ip address add 10.1.2.1/32 dev lo
        - ip address add 10.1.3.1/32 dev red
        - ip address add 10.1.4.1/32 dev red
        - ip address add 10.1.5.1/24 dev eth3
    bird:
      image: chaos/bird
      binds: ['bird.conf:/etc/bird/bird.conf:ro', 'peers.conf:/etc/bird/peers.conf:ro']
      exec:
        - ip address add 10.0.1.2/30 dev eth1
        - ip address add 10.0.2.2/30 dev eth2
        - ip address add 10.2.3.1/32 dev lo
        # BIRD started before the VRF existed.
        - birdc configure
  links:
    - endpoints: [frr:eth1, bird:eth1]
    - endpoints: [frr:eth2, bird:eth2]
    - endpoints: [frr:eth3, bird:eth3]
