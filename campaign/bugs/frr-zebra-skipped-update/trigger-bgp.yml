name: frr-zebra-skipped-update-bgp
about: A link flaps during a graceful restart of leaf1. Does spine1 get its IPv6 route to leaf1 back?
lab: ../../bgp/lab.clab.yml
observe:
  fabric: { bgp: {} }
  fib: { routes: { nodes: [spine1], prefixes: ['fd00::11'] } }
ready: { hold: 10s, that: [fabric.sessions == 4, 'fib.via["spine1","fd00::11"] == leaf1'] }
timeline:
  - { id: first, at: 2s, for: 5s, carrier-loss: { link: leaf1~spine1 } }
  - {
      id: crash,
      at: 20s,
      exec: { node: leaf1, argv: [sh, -c, 'kill -9 $$(cat /run/frr/bgpd.pid)'], undo: [] },
    }
  - { id: flap, at: 21s, for: 1s, carrier-loss: { link: leaf1~spine1 } }
recovery: 70s
settled: fabric.sessions == 4
expect:
  - { name: the route returns, that: 'fib.via["spine1","fd00::11"] == leaf1', at: run.end }
