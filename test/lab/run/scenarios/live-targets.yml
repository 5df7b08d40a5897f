name: live-targets
lab: ../../../../labs/vrrp-pair/vrrp-pair.clab.yml
observe: { gw: { vrrp: { group: 51 } } }
ready: { within: 30s, hold: 5s, that: [gw.master == r1] }
timeline:
  - { id: master, at: 10s, for: 20s, carrier-loss: { end: { now: gw.master } } }
  # The other router is master now.
  - id: next
    when: { that: gw.master == r2, hold: 1s, after: master.start, at-most: 10s }
    for: 5s
    carrier-loss: { end: { now: gw.master } }
  - { id: no-master, at: next.start + 1s, for: 1s, carrier-loss: { end: { now: gw.master } } }
  - id: any
    at: 40s
    for: 1s
    times: 6
    every: 2s
    drop: { link: { pick: 1, of: [to-r1, to-r2] }, protocol: arp }
recovery: { until: ready, at-most: 60s }
expect:
  - { name: no master is left, eventually: gw.masters == 0, of: next.start, within: 1s }
