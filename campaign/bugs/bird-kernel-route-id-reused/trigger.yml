name: bird-kernel-route-id-reused
about: A link loses carrier for 2 s, after a kernel scan has seen the route over it. How soon is the route back in the kernel?
lab: lab.clab.yml
observe:
  fib: { routes: { nodes: [r1], prefixes: [10.9.0.1/32] } }
ready: { hold: 1s, that: [fib.complete] }
timeline:
  - { id: cut, at: 23s, for: 2s, carrier-loss: { link: r1~r2 } }
recovery: 20s
expect:
  - { name: the route returns within 5 s, back: fib.complete, of: cut.end, within: 5s }
