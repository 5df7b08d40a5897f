name: bgp-routes-after-a-restart
about: zebra of FRR 10.3 ends cleanly on a BGP router and starts again. Does its route return?
lab: { file: ../../labs/anycast-sites/anycast-sites.clab.yml, images: { chaos/frr: frr@trixie } }
observe:
  fib: { routes: { prefixes: [192.0.2.2/32] } }
ready: { hold: 10s, that: ['fib.via["r-a","192.0.2.2/32"] == server-a'] }
timeline:
  - { id: restart, at: 1s, for: 1s, restart: { node: r-a, service: zebra } }
recovery: 2m
measure:
  missing: { time: 'fib.via["r-a","192.0.2.2/32"] != server-a' }
