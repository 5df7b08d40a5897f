name: one-observer
lab: ../ospf6/ospf6.clab.yml
observe:
  core: { ospf: { version: 3 } }
ready: { within: 60s, hold: 12s, that: [core.full] }
timeline: [{ id: black-hole, at: 1500ms, for: 5s, black-hole: { link: r1~r2 } }]
recovery: { until: ready, at-most: 60s }
