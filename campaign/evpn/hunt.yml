name: evpn-fabric
about: Does every router return to its original routes once the faults are over?
lab: lab.clab.yml

observe:
  fabric: { bgp: { poll: 30s } }
  overlay:
    values:
      nodes: [leaf1, leaf2]
      run: [bridge, fdb, show]
      poll: 30s
      signals:
        macs: { count: 'dev vni10 dst' }
        router-macs: { count: 'dev vni5000 dst' }
  neighbors:
    values:
      nodes: [leaf1, leaf2]
      run: [ip, neighbor, show, nud, all]
      poll: 30s
      signals:
        remote: { count: '^(10\.|::ffff).*extern_learn' }
  kernel:
    values:
      nodes: role=router
      run: [ip, route, show, table, all]
      poll: 30s
      signals:
        v4: { count: 'via (inet6 |10\.)' }
        v6: { count: 'via (fe80|fd00|::ffff)' }

ready: { within: 5m, hold: 65s, that: [fabric.sessions == 2] }
recovery: 165s

# The hunt also tries these faults: crashes that watchfrr repairs, and commands of an operator.
timeline:
  - id: crash-${node}-${daemon}
    each: { node: [leaf1, leaf2], daemon: [bgpd, zebra] }
    at: 1s
    exec:
      { node: '${node}', argv: [sh, -c, 'kill -9 $$(cat /run/frr/${daemon}.pid); true'], undo: [] }
  - id: restart-${node}
    each: { node: [leaf1, leaf2] }
    at: 1s
    exec: { node: '${node}', argv: [sh, -c, 'kill $$(cat /run/frr/bgpd.pid); true'], undo: [] }
  - id: ${c.id}
    each:
      c:
        - { id: refresh, node: leaf1, do: 'clear bgp l2vpn evpn * soft' }
    at: 1s
    exec: { node: '${c.node}', argv: [sh, /cli.sh, '${c.do}'], undo: [] }
  - id: ${c.id}
    each:
      c:
        - {
            id: all-vni,
            node: leaf1,
            in: 'router bgp;address-family l2vpn evpn',
            do: 'no advertise-all-vni',
            undo: 'advertise-all-vni',
          }
        - {
            id: type-5,
            node: leaf1,
            in: 'router bgp 65001 vrf red;address-family l2vpn evpn',
            do: 'no advertise ipv4 unicast',
            undo: 'advertise ipv4 unicast',
          }
        - { id: l3vni, node: leaf1, in: 'vrf red', do: 'no vni 5000', undo: 'vni 5000' }
        - {
            id: drain,
            node: leaf2,
            in: 'router bgp',
            do: 'bgp graceful-shutdown',
            undo: 'no bgp graceful-shutdown',
          }
    at: 1s
    for: 10s
    exec:
      {
        node: '${c.node}',
        argv: [sh, /cli.sh, configure, '${c.in}', '${c.do}'],
        undo: [sh, /cli.sh, configure, '${c.in}', '${c.undo}'],
      }
  - id: down-${device}
    each: { device: [vni10, br10, vni5000, br5000, red] }
    at: 1s
    for: 10s
    exec:
      {
        node: leaf1,
        argv: [sh, -c, 'ip link set ${device} down; true'],
        undo: [sh, -c, 'ip link set ${device} up; true'],
      }

expect:
  # RFC 7432 and RFC 9135: the routes and the MAC and neighbor entries depend only on the current EVPN routes.
  - {
      name: the IPv4 routes return,
      always: sum(kernel.*.v4) == 8,
      during: after the last fault + 130s,
    }
  - {
      name: the IPv6 routes return,
      always: sum(kernel.*.v6) == 2,
      during: after the last fault + 130s,
    }
  - {
      name: the MAC entries return,
      always: sum(overlay.*.macs) == 4,
      during: after the last fault + 130s,
    }
  - {
      name: the router MAC entries return,
      always: sum(overlay.*.router-macs) == 2,
      during: after the last fault + 130s,
    }
  - {
      name: the neighbor entries return,
      always: sum(neighbors.*.remote) == 6,
      during: after the last fault + 130s,
    }

hunt:
  nodes: role=router
  kinds: [exec, carrier-loss, admin-down, black-hole, node-stop, node-pause]
  longest-fault: 70s
  longest-schedule: 100s
  accept:
    - check: [the router MAC entries return, the neighbor entries return]
      faults:
        - { exec: { argv: [sh, -c, 'kill -9 $$(cat /run/frr/bgpd.pid); true'] } }
        - { exec: { argv: [sh, -c, 'kill -9 $$(cat /run/frr/bgpd.pid); true'] } }
      reason: see ../bugs/frr-evpn-graceful-restart
