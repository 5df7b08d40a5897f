# Keeps a link, the switch and a router under faults until chaos is killed.
name: kills
lab: { attach: ring }

timeline:
  - { id: flap, at: 0s, for: 700ms, every: 1s, times: 60, carrier-loss: { link: r1~r3 } }
  - { id: flood, at: 0s, for: 30s, storm: { end: 'r1:eth3', direction: out, rate: 100/s } }
  - { id: off, at: 1s, for: 1s, every: 30s, times: 2, node-stop: { node: r2 } }
  - { id: dark, at: 1s, for: 30s, node-stop: { node: sw } }

recovery: 1s
