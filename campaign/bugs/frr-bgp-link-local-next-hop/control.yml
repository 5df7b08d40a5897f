name: frr-bgp-link-local-next-hop-control
about: The primary link loses its carrier while r2 restarts gracefully. Does r1 move its IPv6 route to the backup link?
lab: { file: lab.clab.yml, env: { IPV: '6' } }
observe:
  fib: { routes: { nodes: [r1], prefixes: ['2001:db8::2'] } }
ready: { hold: 10s, that: ['fib.via["r1","2001:db8::2"] == r2'] }
timeline:
  - { id: crash, at: 1s, for: 40s, kill: { node: r2, process: bgpd } }
  - { id: cut, at: 5s, for: 30s, carrier-loss: { link: r1:eth2 } }
recovery: 1s
settled: true
expect:
  - {
      name: the route fails over,
      back: 'fib.fate["r1","2001:db8::2"] == delivered',
      of: cut.start,
      within: 5s,
    }
