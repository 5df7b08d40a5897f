name: keepalived-vmac-name-lost
about: keepalived is reloaded before its VLAN exists. Does the VMAC interface get its configured name?
lab: lab.clab.yml
observe:
  gw: { address: { address: 10.0.10.254, nodes: [r1] } }
  vmac:
    values:
      nodes: r1
      run: [ip, -brief, link]
      signals: { named: { count: gateway0 } }
timeline:
  - { id: reload, at: 2s, kill: { node: r1, service: cmd, signal: HUP, restart: false } }
  - { id: vlan, at: 4s, exec: { node: r1, argv: [sh, /vlan.sh], undo: [] } }
recovery: 8s
settled: [gw.r1.holds, vmac.r1.named == 1]
