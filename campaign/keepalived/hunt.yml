name: keepalived-gateway
about: A sync group of three VRRP instances. Does the preferred router have all addresses and routes after the faults?
lab: lab.clab.yml

observe:
  lan4: { vrrp: { group: 51, nodes: [r1, r2] } }
  lan6: { vrrp: { group: 61, nodes: [r1, r2] } }
  wan4: { vrrp: { group: 52, nodes: [r1, r2] } }
  state: { inventory: {} }

probes:
  ping: { icmp: { from: client, to: 10.9.0.1, rate: 1/s } }

# keepalived.conf(5): the router with the highest priority preempts, and the instances of a vrrp_sync_group change
# state together. Only the master has the virtual_ipaddress and virtual_routes entries.
ready: { hold: 6s, that: [lan4.master == r1, lan6.master == r1, wan4.master == r1, ping.ok] }
settled:
  [
    lan4.master == r1,
    lan6.master == r1,
    wan4.master == r1,
    lan4.claimants == 1,
    wan4.claimants == 1,
    ping.ok,
    state.unchanged,
  ]

timeline:
  - { id: reload, at: 1s, kill: { node: r1, service: cmd, signal: HUP, restart: false } }
  - { id: reload-backup, at: 5s, kill: { node: r2, service: cmd, signal: HUP, restart: false } }

recovery: 70s

hunt:
  nodes: [r1, r2]
  except-kinds:
    [disk-full, disk-slow, memory-pressure, cpu-pressure, storm, duplicate-ip, mac-flapping]
  longest-fault: 60s
  longest-schedule: 10m
