name: b1-trigger
about: r2 aggregates the networks of r1. Does it withdraw the aggregate when r1 is gone?
lab: lab.clab.yml

observe:
  core: { bgp: { poll: 2s } }

ready:
  within: 90s
  hold: 5s
  that:
    - core.established
    - core.received["r3","r2"] == 1

timeline:
  - { id: blip, at: 1s, for: 2s, carrier-loss: { link: lan } }
  - { id: cut, at: 10s, for: 20s, carrier-loss: { link: west } }

recovery: 25s

expect:
  - name: r2 withdraws the aggregate without r1
    always: core.state["r2","r1"] == established or core.state["r2","r3"] != established or core.sent["r2","r3"] == 0
    budget: { longest: 8s }
