name: etcd
about: what the members of an etcd cluster believe while they are cut off, killed, held up and turned off
lab: ../../../labs/etcd-sites/etcd-sites.clab.yml
observe: { db: { quorum: { poll: 500ms } } }
probes:
  users:
    { http: { from: users-a, to: 10.0.0.1, port: 2379, path: /health, expect: 'true', rate: 2/s } }
ready: { within: 60s, hold: 2s, that: [db.leaders == 1, db.quorate == 3, users.ok] }
timeline:
  - { id: cut, at: 1s, for: 10s, black-hole: { node: { now: db.leader } } }
  # A returning member may trigger another election.
  - id: killed
    when:
      { that: db.leader != none and db.quorate == 3, hold: 3s, after: cut.end + 2s, at-most: 60s }
    for: 5s
    kill: { node: { now: db.leader }, service: etcd }
  - { id: paused, after: killed + 5s, for: 5s, pause: { node: witness, service: etcd } }
  - { id: 'off', after: paused + 5s, for: 5s, node-stop: { node: etcd-b } }
recovery: { until: ready, at-most: 30s }
measure:
  elections: { value: db.changes, at: run.end }
  leaderless: { longest: db.leader == none, during: cut }
expect:
  - {
      name: the one that is cut off notices,
      eventually: db.quorate == 2,
      of: cut.start,
      within: 3s,
    }
  - {
      name: the others elect another,
      eventually: db.leader != none,
      of: cut.start + 1s,
      within: 3s,
      hold: 5s,
    }
  - { name: what was killed is down, eventually: db.quorate == 2, of: killed.start, within: 4s }
  - { name: and is back, eventually: db.quorate == 3, of: killed.end, within: 5s }
  - {
      name: a leader stays known while a member is silent,
      always: db.leader != none,
      during: paused,
    }
  - name: a member has its data when its power is back
    eventually: db.role["etcd-b"] in [leader, follower]
    of: off.end
    within: 5s
    hold: 3s
  - {
      name: never two leaders for long,
      always: db.leaders <= 1,
      during: cut,
      budget: { longest: 3s },
    }
