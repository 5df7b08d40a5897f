name: b3-search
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
  - { id: slow, at: 1s, for: 10s, impair: { link: uplink, delay: 5ms } }

recovery: 25s

expect:
  - name: an established session has no stale paths
    always: core.state["r2","r1"] != established or core.stale-paths["r2"] == 0
    budget: { longest: 14s }
