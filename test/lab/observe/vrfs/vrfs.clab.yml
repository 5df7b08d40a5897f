# Two provider edges, FRR 8.4 and FRR 10, with the VRFs red and blue. Both VRFs use the same addresses.
# Red leads to the BIRD ce1, and blue to the FRR ce2, whose whole /etc/frr is bound. OSPF runs on VLANs between the edges.
name: vrfs
topology:
  defaults: { kind: linux }
  groups:
    edges:
      binds: [daemons:/etc/frr/daemons, '__clabNodeName__.conf:/edge.conf']
      exec:
        - ip link add red up type vrf table 10
        - ip link add blue up type vrf table 20
        - ip link add eth1.10 link eth1 master red type vlan id 10
        - ip link add eth1.20 link eth1 master blue type vlan id 20
        - ip link set eth2 master red
        - ip link set eth3 master blue
        # FRR can miss an interface that changes its VRF while the configuration loads, or the addresses that it has then.
        - sleep 0.2
        - ip link set eth1.10 up
        - ip link set eth1.20 up
        - sleep 0.2
        - vtysh -f /edge.conf
  nodes:
    pe1:
      group: edges
      image: frrouting/frr:8.4
      exec:
        - ip address add 10.0.0.1/30 dev eth1.10
        - ip address add 10.0.0.1/30 dev eth1.20
        - ip address add 10.0.1.1/30 dev eth2
        - ip address add 10.0.1.1/30 dev eth3
    pe2:
      group: edges
      image: frrouting/frr:10.3
      exec:
        - ip address add 10.0.0.2/30 dev eth1.10
        - ip address add 10.0.0.2/30 dev eth1.20
        - ip address add 10.0.2.1/30 dev eth2
    ce1:
      image: chaos/bird
      binds: [ce1.conf:/etc/bird/bird.conf:ro]
      exec:
        - ip link add green up type vrf table 30
        - ip link set eth3 master green
        - ip address add 10.0.1.2/30 dev eth1
        - ip address add 10.0.2.2/30 dev eth2
        - ip address add 10.0.3.1/30 dev eth3
        - sleep 0.2
        - birdc enable listener
    ce2:
      image: chaos/firewall
      binds: [ce2:/etc/frr]
      exec:
        - ip address add 10.0.1.2/30 dev eth1
        - ip address add 10.0.3.2/30 dev eth3
  links:
    - endpoints: [pe1:eth1, pe2:eth1]
    - endpoints: [pe1:eth2, ce1:eth1]
    - endpoints: [pe2:eth2, ce1:eth2]
    - endpoints: [pe1:eth3, ce2:eth1]
    - endpoints: [pe2:eth3, ce2:eth2]
    - endpoints: [ce1:eth3, ce2:eth3]
