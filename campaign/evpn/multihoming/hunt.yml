name: evpn-multihoming
about: Does the Ethernet segment use both leaves again once the faults are over?
lab: lab.clab.yml

observe:
  fabric: { bgp: { poll: 30s } }
  lag: { bond: { nodes: [host1] } }
  remote:
    values:
      nodes: leaf3
      run: [sh, -c, 'ip nexthop; bridge fdb show dev vni10']
      poll: 30s
      signals:
        groups: { count: 'group \d+/\d+ .*fdb' }
        macs: { count: '^02:00:00:00:00:01 .*nhid' }
probes:
  ping: { icmp: { from: host2, to: 10.0.10.1, rate: 1/s } }

ready: { within: 5m, hold: 35s, that: [fabric.sessions == 2, 'all(lag.*.usable == 2)', ping.ok] }
recovery: 155s

# The hunt also tries these faults.
timeline:
  - id: crash-${node}-${daemon}
    each: { node: [leaf1, leaf3], daemon: [bgpd, zebra] }
    at: 1s
    exec:
      { node: '${node}', argv: [sh, -c, 'kill -9 $$(cat /run/frr/${daemon}.pid); true'], undo: [] }
  - id: down-${device}
    each: { device: [vni10, bond1, br0] }
    at: 1s
    for: 10s
    exec:
      {
        node: leaf1,
        argv: [sh, -c, 'ip link set ${device} down; true'],
        undo: [sh, -c, 'ip link set ${device} up; true'],
      }

expect:
  # "EVPN Multihoming" in FRR's BGP manual, and RFC 7432, section 8.4 (aliasing).
  - {
      name: the segment has two next hops,
      always: remote.leaf3.groups == 1,
      during: after the last fault + 120s,
    }
  - {
      name: the MAC address uses the segment,
      always: remote.leaf3.macs == 1,
      during: after the last fault + 120s,
    }
  - {
      name: the bond has two members,
      always: 'all(lag.*.usable == 2)',
      during: after the last fault + 120s,
    }
  - { name: the hosts reach each other, always: ping.ok, during: after the last fault + 120s }

hunt:
  nodes: role=router
  kinds: [exec, carrier-loss, admin-down, black-hole, node-stop]
  longest-fault: 70s
  longest-schedule: 100s
  accept:
    - check: the segment has two next hops
      faults: [{ exec: { node: leaf1, argv: [sh, -c, 'kill -9 $$(cat /run/frr/bgpd.pid); true'] } }]
      reason: see ../../bugs/frr-evpn-segment-after-restart
