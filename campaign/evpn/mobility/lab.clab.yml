# EVPN MAC mobility. vm moves between leaf1 and leaf2. From leaf3, near reaches it by bridging, and far by symmetric routing.
name: evpn-mobility
topology:
  defaults: { kind: linux }
  groups:
    routers:
      image: campaign/frr
      labels: { role: router }
      cmd: tini -s -- bash -c 'sed s/@/$$LEAF/ /node.conf >/etc/frr/frr.conf; source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$watchfrr_options $$(daemon_list)'
      binds:
        ['${DAEMONS:=../daemons}:/etc/frr/daemons:ro', ../cli.sh:/cli.sh:ro, ../leaf.sh:/leaf.sh:ro]
  nodes:
    spine: { group: routers, binds: [spine.conf:/node.conf:ro] }
    leaf1:
      {
        group: routers,
        binds: [leaf.conf:/node.conf:ro],
        env: { LEAF: '1' },
        exec: [sh /leaf.sh 1],
      }
    leaf2:
      {
        group: routers,
        binds: [leaf.conf:/node.conf:ro],
        env: { LEAF: '2' },
        exec: [sh /leaf.sh 2],
      }
    leaf3:
      group: routers
      binds: [leaf.conf:/node.conf:ro]
      env: { LEAF: '3' }
      exec: [sh /leaf.sh 3, ip link set eth3 master red, ip address add 10.0.30.254/24 dev eth3]
    vm: { image: chaos/linux, binds: [vm.sh:/vm.sh:ro], exec: [sh /vm.sh] }
    near: { image: chaos/linux, exec: [ip address add 10.0.10.3/24 dev eth1] }
    far:
      {
        image: chaos/linux,
        exec: [ip address add 10.0.30.3/24 dev eth1, ip route add 10.0.10.0/24 via 10.0.30.254],
      }
  links:
    - endpoints: [leaf1:eth1, spine:eth1]
    - endpoints: [leaf2:eth1, spine:eth2]
    - endpoints: [leaf3:eth1, spine:eth3]
    - endpoints: [leaf1:eth2, vm:eth1]
    - endpoints: [leaf2:eth2, vm:eth2]
    - endpoints: [leaf3:eth2, near:eth1]
    - endpoints: [leaf3:eth3, far:eth1]
