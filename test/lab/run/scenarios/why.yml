name: why
lab: ../../../../labs/vrrp-pair/vrrp-pair.clab.yml
observe:
  gw: { vrrp: { group: 51 } }
ready: { that: [gw.master == r1] }
timeline:
  - { id: look, at: 1s, act: { argv: [sleep, '1'], as: r1 } }
  # The start, end and target of this step are only known during the run.
  - id: trouble
    after: look + 1s
    until: { that: gw.masters == 2, hold: 2s, at-most: 60s }
    faults:
      - impair: { link: to-r2, delay: 5ms }
      - black-hole: { end: { now: gw.master } }
recovery: { until: ready, at-most: 30s }
expect:
  - { name: one master, always: gw.masters == 1, during: trouble + 2s }
