name: output
about: A daemon prints 100 MB in five seconds.
lab: output.clab.yml
probes:
  ping: { icmp: { from: left, to: right, rate: 10/s } }
ready: { that: [ping.ok] }
timeline:
  - { id: cut, at: 2s, for: 1s, black-hole: { link: left~right } }
recovery: 20s
expect:
  - { name: the ping recovers, back: ping.answered, of: cut.end, within: 1s }
