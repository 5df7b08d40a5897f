name: keepalived-tracking
about: Links fail, and an operator reloads and restarts keepalived. Does a router with a failed link give up its addresses?
lab: lab.clab.yml

observe:
  lan4: { vrrp: { group: 51, nodes: [r1, r2] } }
  lan6: { vrrp: { group: 61, nodes: [r1, r2] } }
  wan4: { vrrp: { group: 52, nodes: [r1, r2] } }
  state: { inventory: {} }
  links:
    link:
      derived:
        r1: links.carrier["r1:eth1"] and links.carrier["r1:eth2"] and links.carrier["r1:eth3"]
        r2: links.carrier["r2:eth1"] and links.carrier["r2:eth2"] and links.carrier["r2:eth3"]

probes:
  ping: { icmp: { from: client, to: 10.9.0.1, rate: 1/s } }

ready: { hold: 6s, that: [lan4.master == r1, lan6.master == r1, wan4.master == r1, ping.ok] }
settled: [lan4.master == r1, lan6.master == r1, wan4.master == r1, ping.ok, state.unchanged]

timeline:
  - {
      id: reload1,
      at: 1s,
      exec:
        { node: r1, argv: &reload [sh, -c, 'kill -HUP $$(cat /run/keepalived*.pid)'], undo: [] },
    }
  - { id: reload2, at: 3s, exec: { node: r2, argv: *reload, undo: [] } }
  - id: address
    at: 5s
    for: 5s
    exec:
      {
        node: r1,
        argv: [ip, address, del, 10.0.1.1/24, dev, eth1],
        undo: [ip, address, add, 10.0.1.1/24, dev, eth1],
      }

recovery: 20s

expect:
  # keepalived.conf(5), track_interface: "go to FAULT state if any of these go down if unweighted".
  - name: a router with a failed link is not master
    never: >
      (not links.r1 and (lan4.r1.holds or wan4.r1.holds)) or (not links.r2 and (lan4.r2.holds or wan4.r2.holds))
    budget: { longest: 3s }

hunt:
  nodes: [r1, r2]
  # One link per router, because two failed links trigger ../bugs/keepalived-two-interfaces-down.
  links: [r1~lan, r2~wan]
  kinds: [carrier-loss, admin-down, restart, exec]
  longest-fault: 30s
  longest-schedule: 5m
