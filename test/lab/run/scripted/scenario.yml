name: scripted
lab: { file: scripted.clab.yml, setup: scripts/setup.sh up 'two words', without: mon* }
probes: { ping: { icmp: { from: left, to: 10.0.0.2 } } }
ready: { within: 10s, hold: 1s, that: ping.ok }
timeline: [{ id: stop, at: 1s, for: 2s, node-stop: { node: right } }]
recovery: { until: ready, at-most: 30s }
expect:
  [
    {
      name: the node is configured again after its boot,
      back: ping.answered,
      of: stop.end,
      within: 25s,
    },
  ]
