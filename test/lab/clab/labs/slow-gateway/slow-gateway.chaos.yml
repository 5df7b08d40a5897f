name: slow-gateway
about: The gateway's qdisc delays packets to the client, and a link fault adds to that delay.
lab: slow-gateway.clab.yml
probes:
  ping: { icmp: { from: client, to: server, rate: 5/s, timeout: 2s } }
ready: { within: 20s, hold: 1s, that: [ping.ok] }
timeline:
  - { id: slow, at: 6s, for: 4s, impair: { link: gw1~gw2, delay: 40ms } }
recovery: { until: ready, at-most: 10s }
measure:
  baseline-rtt: { max: ping.rtt, during: slow.start - 3s .. slow.start }
  fault-rtt: { max: ping.rtt, during: slow }
