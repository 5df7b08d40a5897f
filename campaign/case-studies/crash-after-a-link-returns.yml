name: crash-after-a-link-returns
about: ospfd of FRR 10.3 crashes just after a link has come back. Does the route through that link return?
lab: { file: ../../labs/ospf-square/ospf-square.clab.yml, images: { chaos/frr: frr@trixie } }
params:
  gap: { default: 9ms, about: 'time from the return of the link to the crash' }
sweep: { gap: [9ms, 15ms] }
observe:
  fib: { routes: { prefixes: [10.0.2.0/24] } }
ready: { hold: 10s, that: ['fib.via["r3","10.0.2.0/24"] == r2'] }
timeline:
  - { id: cut, at: 1s, for: 5s, carrier-loss: { link: r2~r3 } }
  - { id: crash, after: cut + $gap, for: 1s, kill: { node: r3, service: ospfd } }
recovery: 2m
measure:
  missing: { time: 'fib.via["r3","10.0.2.0/24"] != r2', during: crash.start .. run.end }
