name: a3-trigger
about: r2 has two BGP sessions to r1. Does it withdraw the route of r1 when both are down?
lab: lab.clab.yml

observe:
  core: { bgp: { prefix: 10.9.0.0/24, poll: 2s } }

ready:
  within: 90s
  hold: 5s
  that:
    - core.established
    - core.paths["r3"] == 1

timeline:
  - { id: stall, at: 1s, for: 20s, pause: { node: r2, service: zebra } }
  - { id: first, at: 2s, for: 35s, black-hole: { link: west1 } }
  - { id: second, at: 7s, for: 30s, black-hole: { link: west2 } }

recovery: 25s

settled: [core.established]

expect:
  - name: r2 withdraws a route that it has lost
    always: core.paths["r2"] > 0 or core.state["r2","r3"] != established or core.sent["r2","r3"] == 0
    budget: { longest: 8s }
