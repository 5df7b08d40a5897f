name: gateway-per-site
about: >
  A VLAN is stretched over two sites, and a filter between them lets each have its own gateway at the same address.
  What happens to users when the filter fails, and when it holds while a gateway fails?
tags: [vrrp]

lab: ../labs/gateway-per-site/gateway-per-site.clab.yml

params:
  leak:
    default: both
    choices: [both, adverts, gateway-arp]
    about: 'what the broken filter lets through'

observe:
  vip: { address: { address: 10.0.0.254, nodes: [gw-a, gw-b] } }
  gateway: { arp: { address: 10.0.0.254, nodes: [host-a, host-b] } }
probes:
  users-a: { path: { from: host-a, to: outside, address: 192.0.2.1, rate: 5/s } }
  users-b: { path: { from: host-b, to: outside, address: 192.0.2.1, rate: 5/s } }

ready:
  hold: 1s
  that:
    - &local gateway.owner["host-a"] == gw-a and gateway.owner["host-b"] == gw-b
    - users-a.ok and users-b.ok

timeline:
  # after the gateways' last gratuitous ARP
  - id: broken
    at: 6s
    for: 80s
    exec:
      node: role=switch
      argv: [nft, flush, chain, bridge, separation, $leak]
      undo: [nft, -f, /etc/filter.nft]
  # a gateway that comes back announces itself
  - { id: restart, at: 70s, for: 1s, kill: { node: gw-b, service: keepalived, signal: TERM } }
  - { id: gateway-lost, after: broken + 60s, for: 10s, carrier-loss: { link: 'gw-b:eth1' } }

recovery: { until: ready, at-most: 30s }

measure:
  one-master: { time: vip.holders == 1, during: broken }
  stale: { time: gateway.misled > 0, during: broken.start .. restart.start }
  detour-a: { time: users-a.detour > 0, during: &filter broken.start .. gateway-lost.start }
  detour-b: { time: users-b.detour > 0, during: *filter }
  outage-a: { time: not users-a.answered, during: *filter }
  outage-b: { time: not users-b.answered, during: *filter }
  no-backup: { time: not users-b.answered, during: gateway-lost }

answer:
  - when: outage-b > 2s
    say: The broken filter cut site b off for {outage-b}
  - when: detour-a > detour-b
    say: The broken filter sent site a through the gateway of site b for {detour-a}
  - The broken filter sent site b through the gateway of site a for {detour-b}, and cut it off for {outage-b}

expect:
  - name: each site uses its own gateway
    always: *local
    during: baseline
  - name: and again after the repair
    that: *local
    at: gateway-lost.start - 1s
  - name: a broken filter cuts nobody off
    always: users-a.answered and users-b.answered
    during: broken
    budget: { total: 2s }
  - name: the other site stands in for a lost gateway
    back: users-b.answered
    of: gateway-lost.start
    within: 5s
    known: 'the filter hides the other gateway'
