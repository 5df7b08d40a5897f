name: a2-control
about: Two IPv6 routers with unicast VRRP. Does the preferred router become master again?
lab: { file: lab.clab.yml, env: { NONLOCAL_BIND: '1' } }

observe:
  gw: { vrrp: { group: 51 } }

ready:
  within: 90s
  hold: 5s
  that:
    - gw.master == r1

timeline:
  - { id: down, at: 1s, for: 8s, admin-down: { end: 'r1:eth1' } }
  - { id: crash, at: 3s, for: 2s, kill: { node: r1, service: keepalived } }

recovery: 25s

expect:
  - name: r1 is master
    always: gw.master == r1
    during: while no fault is active + 15s
