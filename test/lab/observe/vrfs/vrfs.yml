name: vrfs
lab: vrfs.clab.yml
observe:
  v2: { ospf: { nodes: [pe1, pe2] } }
  v3: { ospf: { nodes: [pe1, pe2], version: 3 } }
  leaked: { bgp: { prefix: 10.11.0.0/24 } }
  blue: { bgp: { prefix: 10.12.0.0/24, vrf: { pe1: blue, pe2: blue, ce1: green } } }
  no-vrf: { bgp: { prefix: 10.12.0.0/24, nodes: [pe1, ce1] } }
  hub1: { bgp: { nodes: [pe1] } }
  hub2: { bgp: { nodes: [pe2] } }
ready:
  hold: 2s
  within: 30s
  that: [v2.full, v3.full, v2.neighbors == 2, v3.neighbors == 2, leaked.sessions == 5]
timeline:
  - { id: vlan-down, at: 1s, act: { as: pe2, argv: [ip, link, set, eth1.10, down] } }
  - { id: vlan-up, at: 7s, act: { as: pe2, argv: [ip, link, set, eth1.10, up] } }
  - id: customer
    at: 2s
    for: 7s
    faults: [black-hole: { link: pe1~ce1 }, black-hole: { link: pe2~ce1 }]
  - { id: crash, at: 20s, for: 4s, kill: { node: ce2, service: bgpd } }
recovery: { until: ready, at-most: 60s }
expect:
  - { name: all sessions recover, that: leaked.established, at: crash.start - 1s }
