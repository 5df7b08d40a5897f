name: redis
about: Isolates the master's site. The sentinels promote a replica, while the old master still accepts writes.
lab: ../../../labs/redis-sites/redis-sites.clab.yml
observe:
  copies: { replication: { poll: 500ms } }
  watch: { quorum: { poll: 500ms } }
ready: { within: 120s, hold: 3s, that: [copies.in-sync, watch.quorate == 3] }
timeline:
  - { id: cut, at: 2s, for: 20s, black-hole: { link: wan } }
  - { id: write, at: 15s, act: { as: redis-a, argv: [redis-cli, set, for, nobody] } }
recovery: { until: ready, at-most: 60s }
measure:
  two-masters: { time: copies.primaries > 1, during: run }
  parted: { max: 'copies.parted["redis-a"]', during: run }
expect:
  - {
      name: the isolated site has no majority,
      eventually: watch.quorate == 2,
      of: cut.start,
      within: 8s,
    }
  - {
      name: the other sentinels elect a new master,
      eventually: 'watch.leader in [redis-b, redis-c]',
      of: cut.start,
      within: 15s,
    }
  - {
      name: no server diverges without writes,
      always: copies.diverged == 0,
      during: cut.start + 10s .. write.start,
    }
  - { name: the sentinels never form two majorities, always: watch.majorities <= 1, during: run }
  - { name: the old master diverges, eventually: copies.diverged == 1, of: write.start, within: 3s }
  - {
      name: the old master steps down after the link heals,
      eventually: copies.primaries == 1,
      of: cut.end,
      within: 20s,
    }
