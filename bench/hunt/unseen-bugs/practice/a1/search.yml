name: a1-search
about: Three BGP routers in a chain. Does r3 learn both LANs of r1?
lab: lab.clab.yml

observe:
  core: { bgp: { poll: 2s } }

ready:
  within: 90s
  hold: 15s
  that:
    - core.established
    - core.received["r3","r2"] == 2

timeline:
  - { id: slow, at: 1s, for: 10s, impair: { link: west, delay: 5ms } }

recovery: 45s

expect:
  - name: r3 has both routes
    always: core.received["r3","r2"] == 2
    during: while no fault is active + 35s
