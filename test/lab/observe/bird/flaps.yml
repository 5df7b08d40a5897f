name: bird-flaps
about: both links of a BIRD router flap while it is reconfigured; then it is paused, killed and rebooted
lab: bird.clab.yml
observe:
  ospf: { ospf: {} }
  ospf6: { ospf: { version: 3 } }
  bgp: { bgp: { prefix: '2001:db8:2::/48' } }
  bfd: { bfd: {} }
ready: { hold: 2s, that: [ospf.full, ospf6.full, bgp.established, bfd.up] }
timeline:
  - { id: clock, at: 0s, act: { as: b1, argv: [date, +%s%3N] } }
  - { id: reload, at: 500ms, act: { as: b1, argv: [birdc, configure] } }
  - id: silence
    at: 1s
    for: 24s
    flap: { on: 'uniform(4100ms, 5s)', off: 'uniform(2s, 5s)' }
    black-hole: { link: b1~b2 }
  - id: cuts
    at: 1s
    for: 24s
    flap: { on: 'uniform(1100ms, 2s)', off: 'uniform(2s, 6s)' }
    carrier-loss: { link: b1~f3 }
  - { id: frozen, at: 35s, for: 5s, pause: { node: b1, service: bird } }
  - { id: killed, at: 46s, for: 2s, kill: { node: b1, service: bird } }
  - { id: power-off, at: 53s, for: 2s, node-stop: { node: b2 } }
recovery: { until: ready, at-most: 60s }
