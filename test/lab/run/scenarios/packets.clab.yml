# Two links, so that a frame could be attributed to the wrong one. Frames on the second link have a VLAN tag.
name: packets
topology:
  nodes:
    left:
      kind: linux
      image: chaos/linux
      exec:
        - ip address add 10.0.0.1/24 dev eth1
        - ip link add link eth2 name v7 up type vlan id 7
        - ip address add 10.0.7.1/24 dev v7
    right:
      kind: linux
      image: chaos/linux
      exec:
        - ip address add 10.0.0.2/24 dev eth1
        - ip link add link eth2 name v7 up type vlan id 7
        - ip address add 10.0.7.2/24 dev v7
  links:
    - endpoints: [left:eth1, right:eth1]
      vars: { chaos: { name: wire } }
    - endpoints: [right:eth2, left:eth2]
      vars: { chaos: { name: trunk } }
