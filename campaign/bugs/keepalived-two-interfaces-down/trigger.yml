name: keepalived-two-interfaces-down
about: Two links fail, and only the LAN returns. Does the instance stay in FAULT while its tracked uplink is down?
lab: lab.clab.yml
observe:
  gw: { address: { address: 10.0.1.254, nodes: [r1] } }
ready: { that: [gw.r1.holds] }
timeline:
  - { id: uplink, at: 1s, for: 14s, carrier-loss: { link: r1~uplink } }
  - { id: lan, at: 3s, for: 2s, carrier-loss: { link: r1~lan } }
recovery: 6s
expect:
  - {
      name: the router is not master while its uplink is down,
      never: gw.r1.holds,
      during: uplink.start + 2s .. uplink.end,
    }
