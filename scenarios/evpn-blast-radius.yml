name: evpn-blast-radius
about: >
  One VLAN at two sites, joined by a trunk or by EVPN over VXLAN. A host at site a floods it, claims to be the root bridge, and takes
  the addresses of a host at site b. Which of these faults reach site b?
tags: [routing]

lab:
  file: ../labs/evpn-sites/evpn-sites.clab.yml
  env: { INTERCONNECT: $interconnect }

params:
  interconnect:
    default: evpn
    choices: [trunk, guarded-trunk, evpn, evpn-no-flood]
    about: 'what joins the sites; guarded: with a BPDU filter and storm control'

observe:
  flood: { traffic: { links: [b1~leaf-b] } }
  tree-b: { stp: { bridges: [leaf-b] } }

probes:
  between-sites: { icmp: { from: a1, to: b2, rate: 10/s } }
  within-b: { icmp: { from: b1, to: b2, rate: 10/s } }
  to-quiet: { icmp: { from: a1, to: quiet, rate: 1/s } }
  # a leaf announces the IP addresses of the hosts that speak to it, as they do to their gateway
  gateway-a1: { icmp: { from: a1, to: 10.0.0.1, rate: 1/s } }
  gateway-b2: { icmp: { from: b2, to: 10.0.0.2, rate: 1/s } }

ready: { within: 60s, hold: 2s, that: [between-sites.ok, within-b.ok, tree-b.root == leaf-b] }

timeline:
  - id: broadcast
    at: 3s
    for: 5s
    storm: &storm { end: 'bad:eth1', direction: out, of: broadcast, rate: 257/s, size: 1400B }
  - id: unicast
    after: broadcast + 3s
    for: 5s
    storm: { <<: *storm, of: unknown-unicast }
  - id: root
    after: unicast + 3s
    for: 5s
    superior-bpdu: { end: 'bad:eth1', direction: out, max-age: 6s, forward-delay: 4s }
  - id: mac
    after: root + 10s
    for: 5s
    mac-flapping: { end: 'bad:eth1', direction: out, of: 'b2:eth1' }
  - id: ip
    after: mac + 5s
    for: 5s
    duplicate-ip: { end: 'bad:eth1', direction: out, address: 10.0.0.22 }

recovery: { until: ready, at-most: 90s }

measure:
  broadcast-at-b: { max: flood.storm-rate, during: broadcast, better: lower }
  broadcast-outage: { time: not between-sites.answered, during: broadcast }
  unicast-at-b: { max: flood.storm-rate, during: unicast, better: lower }
  unicast-outage: { time: not between-sites.answered, during: unicast }
  rogue-root-at-b: { time: tree-b.root == other, during: root }
  mac-outage: { time: not within-b.answered, during: mac }
  ip-outage: { time: not within-b.answered, during: ip }
  ip-outage-from-a: { time: not between-sites.answered, during: ip }
  ip-aftermath: { time: not within-b.answered, during: recovery }
  quiet-unreachable: { time: not to-quiet.answered, during: baseline }

answer: >
  Broadcasts reached site b at {broadcast-at-b}, and it followed a rogue root for {rogue-root-at-b}. Two of its own hosts lost each
  other for {mac-outage} to a duplicate MAC address at site a, and for {ip-outage} to a duplicate IP address

expect:
  - name: site b serves itself through the storms
    always: within-b.ok
    during: broadcast.start .. unicast.end
