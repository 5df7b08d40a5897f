name: host-route-failover
about: >
  A service moves to the other site and keeps its address: by VRRP on a stretched VLAN, and by a host route that the servers announce
  with BGP. How long are users without it, in a planned move and when the server stops dead?
tags: [routing]

lab:
  file: ../labs/anycast-sites/anycast-sites.clab.yml
  env: { TIMERS: $timers }

params:
  timers:
    default: tuned
    choices: [plain, tuned]
    about: 'plain: VRRP adverts every second, BGP hold time 9 s; tuned: adverts and BFD every 300 ms, more gratuitous ARP'
  offset:
    default: 0s
    min: 0s
    max: 3s
    about: 'shifts the last fault against adverts and keepalives'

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
  that: [vip.master == server-a, peers.established, stretched.ok, routed.ok, routed-session.ok]

timeline:
  - id: planned
    at: 1s
    for: 2s
    faults: &move # the route first: keepalived takes a second to end
      - route: { node: server-a, withdraw: 192.0.2.1/32 }
      - kill: { node: server-a, service: keepalived, signal: TERM }
  # the same move while the links between the sites lose what site b says: its gratuitous ARP, and its BGP update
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
  # the router is behind a switch, and keeps its carrier
  - id: dead
    after: unheard + 10s + $offset
    for: 11s
    node-pause: { node: server-a }

recovery: { until: ready, at-most: 90s }

measure:
  dead-stretched: { time: not stretched.answered, during: dead }
  dead-routed: { time: not routed.answered, during: dead }
  return-stretched: { time: not stretched.answered, during: recovery }
  return-stale-arp: { time: cache.misled > 0, during: recovery }
  return-routed: { time: not routed.answered, during: recovery }
  planned-stretched: { time: not stretched.answered, during: planned }
  planned-routed: { time: not routed.answered, during: planned }
  resets-stretched: { count: stretched-session.session == reset, during: planned + 5s }
  resets-routed: { count: routed-session.session == reset, during: planned + 5s }
  unheard-stretched: { time: not stretched.answered, during: unheard }
  unheard-routed: { time: not routed.answered, during: unheard }

answer: >
  A dead server cost users {dead-routed} with the host route and {dead-stretched} on the stretched VLAN; a planned move cost them
  {planned-routed} and {planned-stretched}

expect:
  - name: the host route fails over within BGP's hold time
    back: routed.ok
    of: dead.start
    within: 9.5s
  - name: the stretched VLAN fails over within 4 s
    back: stretched.ok
    of: dead.start
    within: 4s
