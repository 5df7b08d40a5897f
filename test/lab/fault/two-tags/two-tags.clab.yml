name: two-tags
topology:
  nodes:
    left:
      kind: linux
      image: chaos/linux
      exec:
        - ip link add link eth1 name outer up type vlan protocol 802.1ad id 100
        - ip link add link outer name inner up type vlan id 10
        - ip address add 10.0.0.1/24 dev inner
    right:
      kind: linux
      image: chaos/linux
      exec:
        - ip link add link eth1 name outer up type vlan protocol 802.1ad id 100
        - ip link add link outer name inner up type vlan id 10
        - ip address add 10.0.0.2/24 dev inner
  links:
    - endpoints: [left:eth1, right:eth1]
      vars: { chaos: { name: wire } }
