name: one-vrid
about: each observer reports the group that it selects, or the worst group if it selects none
lab: one-vrid.clab.yml
observe:
  any: { vrrp: { group: 51 } }
  lan: { vrrp: { group: 51, address: 10.0.0.1 } }
  wan: { vrrp: { group: 51, on: 'fw2:eth2', vlan: 0 } }
  ten: { vrrp: { group: 51, vlan: 10 } }
  twenty: { vrrp: { group: 51, vlan: 20 } }
  inner: { vrrp: { group: 51, vlan: '100.10' } }
  six: { vrrp: { group: 51, family: ipv6 } }
ready: { within: 60s, hold: 5s, that: [any.masters == 1, lan.masters == 1, six.masters == 1] }
timeline:
  - { id: split, at: 2s, for: 10s, drop: { link: 'fw2~outside', toward: fw2, protocol: vrrp } }
recovery: 5s
expect:
  - { name: inside, always: lan.master == "fw1" }
  - { name: vlan 10, always: ten.master == "fw2" }
  - { name: vlan 20, always: twenty.master == "fw1" }
  - { name: ipv6, always: six.master == "fw2" }
  - { name: outside, always: wan.masters == 1 and wan.master == "fw2" }
  - { name: inner, always: inner.masters <= 1, budget: { longest: 12s } }
measure:
  two-of-any: { time: any.masters > 1 }
  two-of-inner: { time: inner.masters > 1 }
  two-inside: { time: lan.masters > 1 }
