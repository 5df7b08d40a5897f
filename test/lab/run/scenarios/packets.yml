name: packets
about: Applies each kind of impairment once, so that captured frames can be matched to faults.
lab: packets.clab.yml
probes:
  ping: { icmp: { from: left, to: 10.0.0.2, rate: 100/s, ok: { loss: '< 5%', over: 1s } } }
  tagged: { icmp: { from: left, to: 10.0.7.2, rate: 10/s, ok: { loss: '< 5%', over: 1s } } }
  stream: { udp: { from: left, to: right, rate: 100/s } }
ready: { within: 20s, hold: 1s, that: [ping.ok, tagged.ok] }
timeline:
  - { id: lossy, at: 2s, for: 2s, impair: { link: wire, loss: 30% } }
  - { id: outage, at: 6s, for: 1s, black-hole: { link: wire } }
  - { id: corruption, at: 8s, for: 2s, impair: { link: wire, corrupt: 20% } }
  - { id: duplication, at: 11s, for: 2s, impair: { link: wire, duplicate: 20% } }
  - { id: slow-link, at: 14s, for: 2s, impair: { link: wire, delay: 25ms, loss: 10% } }
recovery: { until: ready, at-most: 5s }
expect:
  - { name: ping detects the black hole, eventually: not ping.ok, of: outage.start, within: 1s }
