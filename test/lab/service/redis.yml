name: redis
about: Isolates the master's site. The sentinels promote a replica, while the old master still accepts writes.
lab: ../../../labs/redis-sites/redis-sites.clab.yml
observe:
  replication: { replication: { poll: 500ms } }
  sentinels: { quorum: { poll: 500ms } }
ready: { within: 120s, hold: 3s, that: [replication.in-sync, sentinels.quorate == 3] }
timeline:
  - { id: cut, at: 2s, for: 20s, black-hole: { link: wan } }
  - { id: write, at: 15s, act: { as: redis-a, argv: [redis-cli, set, key, value] } }
recovery: { until: ready, at-most: 60s }
measure:
  two-masters: { time: replication.primaries > 1, during: run }
  unreplicated: { max: 'replication.parted["redis-a"]', during: run }
expect:
  - {
      name: the isolated site has no majority,
      eventually: sentinels.quorate == 2,
      of: cut.start,
      within: 8s,
    }
  - {
      name: the other sentinels elect a new master,
      eventually: 'sentinels.leader in [redis-b, redis-c]',
      of: cut.start,
      within: 15s,
    }
  - {
      name: no server diverges without writes,
      always: replication.diverged == 0,
      during: cut.start + 10s .. write.start,
    }
  - {
      name: the sentinels never form two majorities,
      always: sentinels.majorities <= 1,
      during: run,
    }
  - {
      name: the old master diverges,
      eventually: replication.diverged == 1,
      of: write.start,
      within: 3s,
    }
  - {
      name: the old master steps down after the link heals,
      eventually: replication.primaries == 1,
      of: cut.end,
      within: 20s,
    }
