name: vrrp-no-answer
about: The control for vrrp-loss, in which the master ignores advertisements of lower priority, as RFC 5798 describes.
lab: vrrp-no-answer.clab.yml
observe:
  gw: { vrrp: { group: 51 } }
ready: { within: 30s, that: [gw.master == r1] }
timeline:
  - { id: lossy, at: 10s, for: 10m, impair: { link: to-r2, toward: r2, loss: 60% } }
recovery: { until: ready, at-most: 30s }
measure:
  dual-master: { time: gw.masters > 1, during: lossy }
