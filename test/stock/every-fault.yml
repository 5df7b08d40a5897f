# Every kind of fault, in a timeline that is short enough for real time on an emulated CPU. chaos verifies each fault.
# The commands and checks confirm the main mechanisms independently.
name: every-fault
lab: ../lab/fault/switched/switched.clab.yml

observe:
  gw: { vrrp: { group: 51 } }
  tree: { stp: {} }
  peers: { bgp: { poll: 1s } }
  fib: { routes: { nodes: [r1], prefixes: [10.0.1.0/24] } }
probes:
  ping: { icmp: { from: h1, to: h2, rate: 20/s } }
  names: { dns: { from: h1, to: h2, name: www.lab, rate: 2/s } }
ready: { within: 60s, hold: 1s, that: [ping.ok, names.ok, gw.master == r1] }

timeline:
  # Debian 13 turns this setting on, and a new network namespace inherits it.
  - id: inherited-sysctl
    at: 0s
    act: { as: h1, argv: [grep, -x, '0', /proc/sys/net/ipv4/conf/eth1/promote_secondaries] }
  # The image sets this value, which exists only after the kernel has loaded a module.
  - id: module-sysctl
    at: 0s
    act: { as: r1, argv: [grep, -x, '0', /proc/sys/net/netfilter/nf_conntrack_tcp_loose] }
  - id: disk-writer
    at: 0s
    act:
      as: h1
      argv: [sh, -c, 'while sleep 1; do sync /etc/hostname; done </dev/null >/dev/null 2>&1 &']

  # Links
  - {
      id: impair,
      at: 1s,
      for: 3s,
      impair: { link: to-h1, delay: 20ms, loss: 10%, duplicate: 10%, rate: 1mbit },
    }
  - {
      id: filtered-delay,
      at: 5s,
      for: 2s,
      impair: { link: to-h1, match: { protocol: icmp }, delay: 50ms },
    }
  - { id: late-ping, at: 5500ms, act: { as: h1, argv: [fping, -r0, -t80, 10.0.0.12], rc: 1 } }
  - { id: drop, at: 8s, for: 1s, drop: { node: h1, peer: h2, protocol: icmp } }
  - { id: black-hole, at: 10s, for: 1s, black-hole: { link: to-h1 } }
  - { id: partition, at: 12s, for: 2s, partition: { groups: [[h1, r1], [h2, r2]] } }
  - { id: own-side, at: 12500ms, act: { as: h1, argv: [fping, -r0, 10.0.0.1] } }
  - { id: refuse, at: 15s, for: 2s, refuse: { link: to-h1, connections: new } }
  - {
      id: refused-connection,
      at: 15500ms,
      act: { as: h1, argv: [timeout, '1', nc, -z, 10.0.0.12, '5201'], rc: 1 },
    }

  # Programs and nodes
  - { id: dns, at: 18s, for: 2s, dns: { node: h2, answer: servfail } }
  - { id: disk-slow, at: 18s, for: 3s, disk-slow: { node: h1, process: sh, delay: 100ms } }
  - { id: route, at: 21s, for: 1s, route: { node: h1, black-hole: 10.0.0.12/32 } }
  - { id: cpu-pressure, at: 21s, for: 2s, cpu-pressure: { node: h2, share: 50%, period: 200ms } }
  - {
      id: memory-pressure,
      at: 22s,
      for: 2s,
      memory-pressure: { node: h1, process: sh, headroom: 16MiB },
    }
  - { id: bgp-reset, at: 22s, for: 1s, bgp-reset: { node: r1 } }
  - { id: disk-full, at: 24s, for: 2s, disk-full: { node: h2, path: /run } }
  - { id: failed-copy, at: 25s, act: { as: h2, argv: [cp, /bin/sh, /run/copy], rc: 1 } }
  - {
      id: config,
      at: 24s,
      for: 1s,
      config:
        {
          node: r1,
          vtysh: [interface eth1, ip ospf cost 50],
          undo: [interface eth1, no ip ospf cost],
        },
    }
  - {
      id: exec,
      at: 25s,
      for: 1s,
      exec: { node: h1, argv: [touch, /run/flag], undo: [rm, /run/flag] },
    }
  - { id: clock-skew, at: 25s, for: 2s, clock-skew: { node: r2, service: keepalived, ahead: 30d } }
  - { id: pause, at: 27s, for: 1s, pause: { node: r1, process: keepalived } }
  - { id: node-pause, at: 28s, for: 1s, node-pause: { node: h2 } }

  # Crafted frames
  - {
      id: storm,
      at: 30s,
      for: 1s,
      storm: { end: 'h1:eth1', direction: out, of: broadcast, rate: 100/s },
    }
  - id: rogue-vrrp
    at: 30s
    for: 3s
    rogue-vrrp:
      {
        end: 'h1:eth1',
        direction: out,
        version: 3,
        group: 51,
        source: 10.0.0.9,
        addresses: 10.0.0.254,
      }
  - {
      id: topology-change,
      at: 32s,
      for: 2s,
      topology-change: { end: 'h1:eth1', direction: out, every: 500ms },
    }
  - {
      id: mac-flapping,
      at: 34s,
      for: 1s,
      mac-flapping: { end: 'r1:eth1', direction: out, of: 'h2:eth1', every: 50ms },
    }
  - {
      id: duplicate-ip,
      at: 36s,
      for: 2s,
      duplicate-ip: { end: 'r1:eth1', direction: out, address: 10.0.0.12, every: 500ms },
    }
  - id: superior-bpdu
    at: 38s
    for: 3s
    superior-bpdu: { end: 'h1:eth1', direction: out, hello: 1s, max-age: 6s, forward-delay: 4s }

  # Faults with a long recovery
  - { id: kill, at: 39s, for: 1s, kill: { node: r2, service: keepalived } }
  - { id: restart, at: 41s, for: 1s, restart: { node: r1, service: keepalived } }
  - { id: move, at: 42s, for: 2s, move: { node: h1, to: sw-b } }
  - { id: loop, at: 45s, for: 2s, loop: { deaf: 'sw-b:eth2' } }
  - { id: carrier-loss, at: 47s, for: 2s, carrier-loss: { link: to-r2 } }
  - { id: no-carrier, at: 48s, act: { as: r2, argv: [grep, -x, '0', /sys/class/net/eth1/carrier] } }
  - { id: admin-down, at: 48s, for: 1s, admin-down: { end: 'h1:eth1' } }
  - { id: node-stop, at: 50s, for: 1s, node-stop: { node: h2 } }
recovery: { until: ready, at-most: 60s }

expect:
  - {
      name: drop stops the ping,
      always: not ping.answered,
      during: drop.start + 200ms .. drop.start + 800ms,
    }
  - {
      name: a black hole stops the ping,
      always: not ping.answered,
      during: black-hole.start + 200ms .. black-hole.start + 800ms,
    }
  - {
      name: a partition stops the ping,
      always: not ping.answered,
      during: partition.start + 1s .. partition.start + 1800ms,
    }
  - { name: the ping recovers, back: ping.answered, of: partition.end, within: 2s }
