name: keepalived-two-interfaces-down-sync-group
about: Two links of a sync group fail together, and one fails again later. Does the router become master again?
lab: ../../keepalived/lab.clab.yml
observe:
  gw: { vrrp: { group: 51, nodes: [r1, r2] } }
ready: { hold: 1s, that: [gw.master == r1] }
timeline:
  - { id: lan, at: 1s, for: 5s, carrier-loss: { link: r1~lan } }
  - { id: uplink, at: 2500ms, for: 1500ms, carrier-loss: { link: r1~upstream } }
  - { id: again, at: 12s, for: 2s, carrier-loss: { link: r1~lan } }
recovery: 12s
