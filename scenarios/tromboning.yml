name: tromboning
about: >
  A client and a server are at the same site, and the gateway between them moves to the stateful firewall at the other site.
  How much longer does the path become, and which packets do the firewalls drop?
tags: [firewall]

lab:
  file: ../labs/stretched-firewalls/stretched-firewalls.clab.yml
  env:
    ROUTING: $routing
    SYNC: $sync
    LIBERAL: $liberal
    FRONT_DELAY: ${front}
    BACK_DELAY: ${back}
    # Without this delay, the client would answer a SYN-ACK before conntrackd has read and sent the firewall's new state.
    CLIENT_DELAY: 200us

params:
  routing:
    default: symmetric
    choices: [symmetric, asymmetric]
    about: 'whether replies follow the gateway (symmetric) or stay on the site A firewall (asymmetric)'
  sync:
    default: conntrackd
    choices: [conntrackd, no-sync]
    about: 'whether the firewalls synchronize their connection state'
  liberal: { default: 0, min: 0, max: 1, about: '1: the firewalls do not check TCP windows' }
  front:
    default: 5ms
    min: 1ms
    max: 100ms
    about: one-way delay between the sites in the client VLAN, which also carries conntrackd traffic
  back:
    default: 6ms
    min: 1ms
    max: 100ms
    about: 'one-way delay between the sites in the server VLAN'

observe:
  gateway: { arp: { address: 10.0.10.1, nodes: [client] } }
  state: { conntrack: { pair: [fw-a, fw-b] } }
probes:
  flow: { path: { from: client, to: server, rate: 5/s } }
  ping: { icmp: { from: client, to: server, rate: 5/s } }
  session: { tcp: { from: client, to: server, session: true, rate: 2/s, timeout: 3s } }
  web: { tcp: { from: client, to: server, rate: 2/s, timeout: 3s } }

ready:
  hold: 1s
  that: ['gateway.owner["client"] == fw-a', ping.ok, web.ok, session.session == open]

timeline:
  # As in planned maintenance, fw-a hands over the gateway address and keeps forwarding.
  - { id: moved, at: 4s, for: 14s, kill: { node: fw-a, service: keepalived, signal: TERM } }

recovery: { until: ready, at-most: 30s }

measure:
  hops-before: { max: flow.hops, during: baseline }
  hops-after: { max: flow.hops, during: &after moved.start + 3s .. moved.end - 3s }
  rtt-before: { p50: ping.rtt, during: baseline }
  rtt-after: { p50: ping.rtt, during: *after }
  request-before: { p50: web.latency, during: baseline }
  request-after: { p50: web.latency, during: *after }
  failing: { p50: web.loss, during: *after }
  drops-before: { max: &drops 'state.invalid["fw-a"] + state.invalid["fw-b"]', during: baseline }
  drops-after: { max: *drops, during: moved }
  hanging: { time: not session.answered, during: moved }
  survived: { max: state.survived, during: moved }

answer:
  - when: failing > 50%
    say: After the gateway moved, {failing} of new connections failed, and the firewalls dropped {drops-after} packets
  - when: hanging > 5s
    say: After the gateway moved, an open session hung for {hanging}, a new request took {request-after}, and the firewalls dropped {drops-after} packets
  - The path grew from {hops-before} to {hops-after} links, and the round-trip time to {rtt-after}. A request took {request-after}, and the firewalls dropped {drops-after} packets

expect:
  - name: the client follows the gateway
    eventually: gateway.owner["client"] == fw-b
    of: moved.start
    within: 2s
  - name: the open session keeps working
    always: session.answered
    during: *after
  - name: new connections are answered
    always: web.answered
    during: *after
