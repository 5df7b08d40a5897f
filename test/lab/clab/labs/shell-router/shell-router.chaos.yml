name: shell-router
about: The lab's shell commands configure FRR on two routers, and restart it on one of them.
lab: shell-router.clab.yml
probes:
  loopback: { icmp: { from: r1, to: 192.0.2.2, rate: 5/s } }
ready: { within: 60s, hold: 2s, that: [loopback.ok] }
timeline:
  - { id: cut, at: 1s, for: 2s, black-hole: { link: r1~r2 } }
recovery: { until: ready, at-most: 30s }
expect:
  - name: the loopback is unreachable while the link is cut
    eventually: not loopback.ok
    of: cut.start
    within: 2s
