name: one-vrid
about: each observer reports the group that it selects, or the worst group if it selects none
lab: one-vrid.clab.yml
observe:
  any: { vrrp: { group: 51 } }
  lan: { vrrp: { group: 51, address: 10.0.0.1 } }
  wan: { vrrp: { group: 51, on: 'fw2:eth2', vlan: 0 } }
  vlan10: { vrrp: { group: 51, vlan: 10 } }
  vlan20: { vrrp: { group: 51, vlan: 20 } }
  inner: { vrrp: { group: 51, vlan: '100.10' } }
  ipv6: { vrrp: { group: 51, family: ipv6 } }
ready: { within: 60s, hold: 5s, that: [any.masters == 1, lan.masters == 1, ipv6.masters == 1] }
timeline:
  - { id: split, at: 2s, for: 10s, drop: { link: 'fw2~outside', toward: fw2, protocol: vrrp } }
recovery: 5s
expect:
  - { name: inside, always: lan.master == "fw1" }
  - { name: vlan 10, always: vlan10.master == "fw2" }
  - { name: vlan 20, always: vlan20.master == "fw1" }
  - { name: ipv6, always: ipv6.master == "fw2" }
  - { name: outside, always: wan.masters == 1 and wan.master == "fw2" }
  - { name: inner, always: inner.masters <= 1, budget: { longest: 12s } }
measure:
  any-two-masters: { time: any.masters > 1 }
  inner-two-masters: { time: inner.masters > 1 }
  lan-two-masters: { time: lan.masters > 1 }
