name: b3-trigger
about: r1 sends two paths to r2, with ADD-PATH and graceful restart. Does r2 remove stale paths?
lab: lab.clab.yml

observe:
  core: { bgp: { prefix: 10.9.0.0/24, poll: 2s } }

ready:
  within: 90s
  hold: 5s
  that:
    - core.established
    - core.paths["r2"] == 2

timeline:
  - { id: crash, at: 1s, for: 6s, kill: { node: r1, service: bird } }
  - { id: first, at: 2s, for: 35s, carrier-loss: { link: lan1 } }
  - { id: second, at: 4s, for: 33s, carrier-loss: { link: lan2 } }

recovery: 25s

expect:
  - name: an established session has no stale paths
    always: core.state["r2","r1"] != established or core.stale-paths["r2"] == 0
    budget: { longest: 14s }
