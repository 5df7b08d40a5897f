name: acts-and-guards
lab: ../../../../labs/vrrp-pair/vrrp-pair.clab.yml
observe: { gw: { vrrp: { group: 51 } } }
ready: { within: 30s, hold: 5s, that: [gw.master == r1] }
timeline:
  # This node has no daemons, so the command finds no other process to kill.
  - { id: kill-all, at: 1s, act: { argv: [sh, -c, 'kill -9 -1'], as: sw, rc: 1 } }
  - { id: link-down, at: 5s, act: { argv: [ip, link, set, eth1, down], as: r1 } }
  - { id: wait, after: link-down, act: { argv: [sleep, '6'], as: r1 } }
  - { id: link-up, at: wait.end + 100ms, act: { argv: [ip, link, set, eth1, up], as: r1 } }
  - id: cut
    after: link-up + 20s
    for: 60s
    black-hole: { link: to-r1 }
    guard: { name: healer, when: gw.masters == 2, for: 2s, then: heal }
  - id: second-cut
    after: cut + 10s
    for: 60s
    black-hole: { link: to-r1 }
    guard: { name: stopper, when: gw.masters == 2, then: stop }
  - { id: delay, at: second-cut.start, for: 2m, impair: { link: to-r2, delay: 1ms } }
  - { id: after-stop, at: second-cut.start + 30s, for: 1s, black-hole: { link: to-r2 } }
recovery: { until: ready, at-most: 60s }
measure:
  dual-master: { time: gw.masters > 1, during: each step }
expect:
  - {
      name: both guards trip,
      eventually: guard.healer and guard.stopper,
      of: second-cut.start,
      within: 20s,
    }
  - { name: the backup takes over, eventually: gw.master == r2, of: link-down.end, within: 5s }
