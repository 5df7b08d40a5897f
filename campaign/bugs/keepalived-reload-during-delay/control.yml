name: keepalived-reload-during-delay-control
about: keepalived is reloaded after the up delay. Does it become master again?
lab: lab.clab.yml
params: { reload: 9500ms }
observe:
  gw: { address: { address: 10.0.1.254, nodes: [r1] } }
ready: { that: [gw.r1.holds] }
timeline:
  - { id: cut, at: 1s, for: 4s, carrier-loss: { link: r1~lan } }
  - { id: reload, at: $reload, kill: { node: r1, service: cmd, signal: HUP, restart: false } }
recovery: 15s
