name: late-outage
lab: ../../../../labs/two-nodes/two-nodes.clab.yml
probes:
  ping: { icmp: { from: left, to: right } }
  web: { tcp: { from: left, to: right, rate: 20/s, timeout: 900ms } }
ready: { within: 20s, hold: 1s, that: [ping.answered, web.answered] }
timeline:
  # The outage is shorter than the timeout of either probe.
  - { id: cut, at: 2s, for: 800ms, black-hole: { link: wire } }
recovery: 0s
expect:
  - { name: ping is answered all the time, always: ping.answered, during: cut }
  - { name: requests are answered all the time, always: web.answered, during: cut }
measure:
  no-ping: { time: not ping.answered, during: run }
