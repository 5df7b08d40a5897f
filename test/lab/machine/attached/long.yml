# Injects many faults at once into an existing lab, for longer than any test waits.
name: long
lab: { attach: ring }

probes:
  ping-r3: { icmp: { from: r1, to: r3, address: 10.0.13.3, rate: 50/s } }

ready: { within: 60s, that: [ping-r3.ok] }

timeline:
  - id: all
    at: 1s
    for: 10m
    faults:
      - impair: { link: r1~r3, toward: r3, delay: 100ms, jitter: 10ms }
      - impair: { link: r1~r2, match: { protocol: icmp }, delay: 5ms }
      - drop: { link: r2~r3, protocol: ospf-hello }
      - route: { node: r1, black-hole: 198.51.100.0/24 }
      - pause: { node: r2, service: staticd }
      - carrier-loss: { link: r1~sw }
      - node-stop: { node: sw }

recovery: 1s
