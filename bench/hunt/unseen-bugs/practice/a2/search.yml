name: a2-search
about: Two IPv6 routers with unicast VRRP. Does the preferred router become master again?
lab: lab.clab.yml

observe:
  gw: { vrrp: { group: 51 } }

ready:
  within: 90s
  hold: 5s
  that:
    - gw.master == r1

timeline:
  - { id: slow, at: 1s, for: 10s, impair: { link: west, delay: 5ms } }

recovery: 25s

expect:
  - name: r1 is master
    always: gw.master == r1
    during: while no fault is active + 15s
