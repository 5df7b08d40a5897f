name: keepalived-two-interfaces-down-control
about: Only the uplink fails. Does the instance stay in FAULT?
lab: lab.clab.yml
observe:
  gw: { address: { address: 10.0.1.254, nodes: [r1] } }
ready: { that: [gw.r1.holds] }
timeline:
  - { id: uplink, at: 1s, for: 14s, carrier-loss: { link: r1~uplink } }
recovery: 6s
expect:
  - {
      name: the router is not master while its uplink is down,
      never: gw.r1.holds,
      during: uplink.start + 2s .. uplink.end,
    }
