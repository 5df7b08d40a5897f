name: host-route-failover
about: >
  A service moves to the other site and keeps its address, either with VRRP on a stretched VLAN or with a host route that the servers
  announce over BGP. How long is the outage in a planned move, and how long when the server freezes?
tags: [routing]

lab:
  file: ../labs/anycast-sites/anycast-sites.clab.yml
  env: { TIMERS: $timers }

params:
  timers:
    default: tuned
    choices: [plain, tuned]
    about: 'plain: VRRP advertisements every second, BGP hold time 9 s; tuned: advertisements and BFD every 300 ms, more gratuitous ARP'
  offset: { default: 0s, min: 0s, max: 3s, about: 'delays the last fault' }

observe:
  vip: { vrrp: { group: 51 } }
  cache: { arp: { address: 10.0.0.100, nodes: [r-a] } }
  peers: { bgp: {} }

probes:
  stretched: { icmp: { from: users-a, to: 10.0.0.100, rate: 50/s } }
  routed: { icmp: { from: users-a, to: 192.0.2.1, rate: 50/s } }
  stretched-session:
    tcp: &session
      from: users-a
      to: 10.0.0.100
      port: 7000
      send: "who\n"
      expect: server
      session: true
      rate: 1/s
  routed-session: { tcp: { <<: *session, to: 192.0.2.1 } }

ready:
  within: 60s
  hold: 2s
  that:
    - vip.master == server-a
    - peers.established
    # The route returns about 2 s after its BGP session, and then resets the TCP session.
    - peers.received["r-a","server-a"] > 0
    - stretched.ok
    - routed.ok
    - routed-session.ok

timeline:
  - id: planned
    at: 1s
    for: 2s
    faults: &move # Withdraw the route first, because keepalived takes a second to stop.
      - route: { node: server-a, withdraw: 192.0.2.1/32 }
      - kill: { node: server-a, service: keepalived, signal: TERM }
  # The same move, while the inter-site links drop packets from site B, including its gratuitous ARP and its BGP update.
  - id: glitch
    after: planned + 5s
    for: 1s
    faults:
      - black-hole: { link: dci, toward: sw-a }
      - black-hole: { link: wan, toward: r-a }
  - id: unheard
    at: glitch.start
    for: 6s
    faults: *move
  # The router is connected through a switch, so it sees no loss of carrier.
  - id: dead
    after: unheard + 10s + $offset
    for: 11s
    node-pause: { node: server-a }

recovery: { until: ready, at-most: 90s }

measure:
  ${step}-${design}:
    each: { step: [dead, planned, unheard], design: [stretched, routed] }
    time: not ${design}.answered
    during: ${step}
  return-stretched: { time: not stretched.answered, during: recovery }
  return-routed: { time: not routed.answered, during: recovery }
  return-stale-arp: { time: cache.misled > 0, during: recovery }
  resets-stretched: { count: stretched-session.session == reset, during: planned + 5s }
  resets-routed: { count: routed-session.session == reset, during: planned + 5s }

answer: >
  When the server froze, the outage was {dead-routed} with the host route and {dead-stretched} on the stretched VLAN. In a planned
  move, it was {planned-routed} with the host route and {planned-stretched} on the stretched VLAN

expect:
  - name: the host route fails over within BGP's hold time
    back: routed.ok
    of: dead.start
    within: 9.5s
  - name: the stretched VLAN fails over within 4 s
    back: stretched.ok
    of: dead.start
    within: 4s
  - name: with BFD, the host route is about as fast as the stretched VLAN
    only: $timers == tuned
    that: dead-routed < dead-stretched + 500ms

# Each offset freezes the server at another time between two BGP keepalives, and between two BFD packets.
sweep: { timers: [plain, tuned], offset: [0s, 1s, 2s] }
