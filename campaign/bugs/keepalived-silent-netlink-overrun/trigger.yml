name: keepalived-silent-netlink-overrun
about: While keepalived is stalled, its link fails and returns, and another interface flaps. Does it become master again?
lab: lab.clab.yml
observe:
  gw: { address: { address: 10.0.1.254, nodes: [r1] } }
ready: { that: [gw.r1.holds] }
timeline:
  - { id: stall, at: 1s, for: 7s, pause: { node: r1, service: cmd } }
  - { id: cut, at: 2s, for: 4s, carrier-loss: { link: used } }
  - id: flaps
    at: 3500ms
    act:
      {
        as: r1,
        argv:
          [
            sh,
            -c,
            'for i in $$(seq 60); do echo link set eth2 down; echo link set eth2 up; done | ip -batch -',
          ],
      }
recovery: 12s
