name: flaps
lab: ../../../../labs/two-nodes/two-nodes.clab.yml
probes: { ping: { icmp: { from: left, to: right, rate: 100/s } } }
ready: { within: 20s, hold: 1s, that: [ping.ok] }
timeline:
  - id: flapping
    at: 2s
    for: 20s
    flap: { on: exp(500ms), off: 'uniform(200ms, 800ms)' }
    faults:
      - { impair: { link: wire, delay: 5ms } }
      - { drop: { link: wire, protocol: icmp } }
  - id: cut
    after: flapping + 2s
    for: 500ms
    times: 5
    every: 2s
    black-hole: { link: wire }
recovery: { until: ready, at-most: 10s }
measure:
  lost: { time: not ping.ok, during: each step }
