name: two-tags
about: Does a frame with two VLAN tags match only its own class, exactly once?
lab: two-tags.clab.yml
probes:
  ping: { icmp: { from: left, to: 10.0.0.2, rate: 100/s } }
  stream: { udp: { from: left, to: right, rate: 50/s, size: 85B } }
ready: { within: 20s, hold: 1s, that: [ping.ok, stream.ok] }
timeline:
  - { id: icmp, at: 1s, for: 1s, drop: { link: wire, protocol: icmp } }
  - { id: udp, at: 3s, for: 1s, drop: { link: wire, protocol: udp } }
  - { id: ipv4, at: 5s, for: 1s, impair: { link: wire, match: { protocol: ipv4 }, loss: 50% } }
  # A ping has 84 bytes, not counting the tag.
  - { id: large, at: 7s, for: 1s, drop: { link: wire, larger-than: 84B } }
recovery: { until: ready, at-most: 10s }
expect:
  - { name: the ping is lost, eventually: not ping.ok, of: icmp.start, within: 1s }
