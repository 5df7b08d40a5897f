name: cut
params: { boot: 2 }
lab: { file: edge.clab.yml, without: [monitor], env: { BOOT_S: $boot } }

probes:
  ping: { icmp: { from: h1, to: r1, address: 10.0.1.1, rate: 20/s } }

ready: { within: 20s, hold: 500ms, that: [ping.ok] }

timeline:
  - { id: cut, at: 500ms, for: 1500ms, black-hole: { link: r1~h1 } }

recovery: 3s

expect:
  - { name: the ping recovers, back: ping.ok, of: cut.end, within: 2s }
