name: not-delivered
about: Faults that do not have their configured effect, in an otherwise healthy lab.
lab: ../../../../labs/two-nodes/two-nodes.clab.yml
probes:
  ping: { icmp: { from: left, to: right, rate: 100/s, ok: { loss: '< 5%', over: 1s } } }
ready: { within: 20s, hold: 1s, that: [ping.ok] }
timeline:
  # No node in this lab sends VRRP.
  - { id: silent, at: 1s, for: 2s, drop: { link: wire, protocol: vrrp } }
  - {
      id: refused,
      at: 1s,
      for: 2s,
      exec: { node: left, argv: [ip, link, set, eth9, up], undo: [] },
    }
recovery: { until: ready, at-most: 5s }
expect:
  - { name: ping works, always: ping.ok, during: run }
