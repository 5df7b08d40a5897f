name: bird-llgr-second-restart-control
about: The same faults, but the neighbor sends End-of-RIB between them. Does the helper keep running?
lab: { file: lab.clab.yml, env: { WAIT: 4 } }
observe:
  bgp: { bgp: { nodes: [r1, r2] } }
ready: { hold: 2s, that: [bgp.sessions == 1] }
timeline:
  - { id: first, at: 1s, for: 1s, kill: { node: r1, service: cmd } }
  - { id: second, at: 10s, for: 8s, kill: { node: r1, service: cmd } }
recovery: 8s
