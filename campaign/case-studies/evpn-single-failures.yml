name: evpn-single-failures
about: One failure in an EVPN fabric with multihoming, under 16 flows in each direction.
lab: ../../labs/evpn-fabric/evpn-fabric.clab.yml

variants:
  uplink: {}
  spine: {}
  server-link: {}

probes:
  up: { udp: { from: client, to: server, flows: 16, rate: 50/s } }
  down: { udp: { from: server, to: client, flows: 16, rate: 50/s } }

ready: { that: [up.answered, down.answered], hold: 20s }

timeline:
  - { id: failure, only: uplink, at: 2s, for: 10s, black-hole: { link: leaf1~spine1 } }
  - { id: failure, only: spine, at: 2s, for: 10s, node-stop: { node: spine1 } }
  - { id: failure, only: server-link, at: 2s, for: 10s, black-hole: { link: server~leaf1 } }

recovery: { until: ready, hold: 10s, at-most: 1m }

measure:
  failover: { time: not (up.answered and down.answered), during: failure }
  repair: { time: not (up.answered and down.answered), during: failure.end .. run.end }
