name: etcd
about: Checks the state that etcd members report while they are isolated, killed, paused and powered off.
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
  - { id: power-off, after: paused + 5s, for: 5s, node-stop: { node: etcd-b } }
recovery: { until: ready, at-most: 30s }
measure:
  elections: { value: db.changes, at: run.end }
  leaderless: { longest: db.leader == none, during: cut }
expect:
  # An election starts after a random 1 to 2 s. These limits allow for one split vote, which needs a second election.
  - name: only the two connected members have quorum
    eventually: db.quorate == 2
    of: cut.start
    within: 5s
  - name: the other members elect a new leader
    eventually: db.leader != none
    of: cut.start + 1s
    within: 4s
    hold: 5s
  - { name: the killed member is down, eventually: db.quorate == 2, of: killed.start, within: 4s }
  - { name: the killed member rejoins, eventually: db.quorate == 3, of: killed.end, within: 5s }
  - {
      name: a leader stays known while a member is paused,
      always: db.leader != none,
      during: paused,
    }
  - name: a member keeps its data after a power loss
    eventually: db.role["etcd-b"] in [leader, follower]
    of: power-off.end
    within: 5s
    hold: 3s
  - {
      name: two leaders last at most 3 s,
      always: db.leaders <= 1,
      during: cut,
      budget: { longest: 3s },
    }
