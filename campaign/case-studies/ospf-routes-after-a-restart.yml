name: ospf-routes-after-a-restart
about: zebra of FRR 10.3 ends cleanly on an OSPF router and starts again. Do its routes return?
lab: { file: ../../labs/ospf-square/ospf-square.clab.yml, images: { chaos/frr: frr@trixie } }
observe:
  fib: { routes: { prefixes: [10.0.1.0/24, 10.0.2.0/24] } }
ready: { hold: 10s, that: [fib.complete] }
timeline:
  - { id: restart, at: 1s, for: 1s, restart: { node: r3, service: zebra } }
recovery: 2m
measure:
  missing: { time: not fib.complete }
