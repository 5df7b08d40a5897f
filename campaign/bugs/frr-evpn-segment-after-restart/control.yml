name: frr-evpn-segment-after-restart-control
about: The BGP session is reset on leaf1. Does leaf3 use both leaves of the Ethernet segment again?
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
  - { id: reset, at: 1s, exec: { node: leaf1, argv: [vtysh, -c, 'clear bgp *'], undo: [] } }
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
