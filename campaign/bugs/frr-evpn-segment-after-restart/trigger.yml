name: frr-evpn-segment-after-restart
about: bgpd crashes on leaf1. Does leaf3 use both leaves of the Ethernet segment again?
lab: ../../evpn/multihoming/lab.clab.yml
observe:
  remote:
    values:
      nodes: leaf3
      run: [ip, nexthop]
      signals: { groups: { count: 'group \d+/\d+ .*fdb' } }
  fabric: { bgp: {} }
ready: { hold: 5s, that: [fabric.sessions == 2, remote.leaf3.groups == 1] }
timeline:
  - {
      id: crash,
      at: 1s,
      exec: { node: leaf1, argv: [sh, -c, 'kill -9 $$(cat /run/frr/bgpd.pid)'], undo: [] },
    }
  - {
      id: look,
      at: 55s,
      act: { as: leaf1, argv: [vtysh, -c, show evpn es-evi, -c, show bgp l2vpn evpn es-evi] },
    }
recovery: 10s
settled: fabric.sessions == 2
expect:
  - {
      name: the segment has two next hops,
      always: remote.leaf3.groups == 1,
      during: 55s .. run.end,
    }
