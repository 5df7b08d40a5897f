name: evpn-mobility
about: Is a machine that moves between two leaves reachable once the faults are over?
lab: { file: lab.clab.yml, env: { DAEMONS: daemons-graceful } }

observe:
  fabric: { bgp: { poll: 30s } }
probes:
  bridged: { icmp: { from: near, to: 10.0.10.1, rate: 1/s } }
  routed: { icmp: { from: far, to: 10.0.10.1, rate: 1/s } }

ready: { within: 5m, hold: 15s, that: [fabric.sessions == 3, bridged.ok, routed.ok] }
recovery: 70s

# A move is not undone, so the machine can end on either leaf.
timeline:
  - id: move-to-${port}
    each: { port: [eth1, eth2] }
    at: 1s
    exec:
      {
        node: vm,
        argv: [sh, -c, 'ip link set bond0 type bond active_slave ${port}; true'],
        undo: [],
      }
  - id: visit-leaf2
    at: 1s
    for: 10s
    exec:
      node: vm
      argv: [sh, -c, 'ip link set bond0 type bond active_slave eth2 || true']
      undo: [sh, -c, 'ip link set bond0 type bond active_slave eth1 || true']
  - id: crash-${node}-${daemon}
    each: { node: [leaf1, leaf2], daemon: [bgpd, zebra] }
    at: 1s
    exec:
      { node: '${node}', argv: [sh, -c, 'kill -9 $$(cat /run/frr/${daemon}.pid); true'], undo: [] }

expect:
  # RFC 7432, section 15, and RFC 9135, section 7. By default, FRR only logs a duplicate address, and does not freeze it.
  # The limit covers a restart by watchfrr (15 s), a connect retry (10 s), and the machine's next ARP request (10 s).
  - { name: bridged traffic returns, always: bridged.answered, during: after the last fault + 55s }
  - { name: routed traffic returns, always: routed.answered, during: after the last fault + 55s }

hunt:
  nodes: [leaf1, leaf2, vm]
  kinds: [exec, carrier-loss, black-hole]
  longest-fault: 50s
  longest-schedule: 100s
