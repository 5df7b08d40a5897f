name: zebra-restart
about: zebra crashes on an OSPF router and starts again after a second. Does the router keep its routes?
lab: { file: ../labs/ospf-square/ospf-square.clab.yml, images: { chaos/frr: $image } }

params:
  restart-ospfd: { default: false, about: 'whether ospfd is restarted too, 5 s after the crash' }
  image: { default: frr, about: 'the image of the routers, such as frr@trixie' }

observe:
  core: { ospf: {} }
  fib: { routes: { prefixes: [10.0.1.0/24, 10.0.2.0/24, 10.0.12.0/24, 10.0.14.0/24] } }

ready: { hold: 10s, that: [core.full, fib.complete] }

timeline:
  - { id: crash, at: 1s, for: 1s, kill: { node: r3, service: zebra } }
  - id: remedy
    only: $restart-ospfd == true
    at: 6s
    for: 1s
    restart: { node: r3, service: ospfd }

recovery: 2m

settled: [core.full]

measure:
  missing: { time: not fib.complete }

answer:
  - { when: missing > 0s, say: 'Routes were missing for {missing}' }
  - No route was missing

expect:
  - name: the router has all routes at the end
    that: fib.complete
    at: run.end
    known: zebra 8.4.4 loses routes at its start, and ospfd does not send them again
    only: $image == frr and $restart-ospfd == false
  - name: a restart of ospfd brings the routes back within 20 s
    that: missing < 20s
    only: $restart-ospfd == true

sweep: { restart-ospfd: [false, true] }
