name: flapping
lab: one-link.clab.yml
# Polls are too rare to see any of this.
observe:
  ospf: { ospf: { poll: 60s } }
  ospf6: { ospf: { version: 3, poll: 60s } }
  isis: { isis: { poll: 60s } }
  bgp: { bgp: { poll: 60s } }
  bfd: { bfd: { poll: 60s } }
ready: { within: 60s, hold: 2s, that: [ospf.full, ospf6.full, isis.up, bgp.sessions == 1, bfd.up] }
timeline:
  - { id: long, at: 2s, for: 10s, black-hole: { link: r1~r2 } }
  - id: flaps
    after: long + 5s
    for: 40s
    flap: { on: 'uniform(500ms, 10s)', off: 'uniform(1s, 5s)' }
    black-hole: { link: r1~r2 }
  - { id: reset, after: flaps + 10s, for: 1s, bgp-reset: { node: r1 } }
recovery: { until: ready, at-most: 60s }
