name: deployed
lab: vms.clab.yml

observe:
  gw: { vrrp: { group: 51, nodes: [vm1, vm2] } }

probes:
  ping: { icmp: { from: h1, to: vm2, address: 10.0.0.2, rate: 5/s, timeout: 3s } }

ready: { within: 90s, hold: 2s, that: [ping.ok, gw.claimants == 1] }

timeline:
  - { id: cut, at: 1s, for: 12s, black-hole: { link: 'vm2:Ethernet0/1', toward: vm2 } }

recovery: { until: [ping.ok, gw.claimants == 1], hold: 2s, at-most: 60s }

expect:
  - { name: the cut stops the ping, eventually: not ping.ok, of: cut.start, within: 3s }
  - { name: both guests advertise, eventually: gw.claimants == 2, of: cut.start, within: 10s }
