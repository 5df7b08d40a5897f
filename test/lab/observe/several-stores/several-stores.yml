name: several-stores
about: unrelated installations with separate masters, leaders and majorities are not a split brain
lab: several-stores.clab.yml
observe:
  all: { replication: { poll: 500ms } }
  cache: { replication: { poll: 500ms, nodes: [cache-1, cache-2] } }
  etcds: { quorum: { poll: 500ms, nodes: [etcd-1, etcd-2] } }
  rings: { quorum: { poll: 500ms, nodes: [ring-1, ring-2] } }
ready:
  within: 120s
  that:
    - cache.in-sync
    - 'all.role["sessions"] == "primary"'
    - 'etcds.role["etcd-1"] == "leader"'
    - 'etcds.role["etcd-2"] == "leader"'
    - 'rings.role["ring-1"] == "leader"'
    - 'rings.role["ring-2"] == "leader"'
timeline:
  - { id: write, at: 1s, act: { as: cache-1, argv: [redis-cli, set, a, b] } }
recovery: 3s
measure:
  two-primaries: { time: all.primaries > 1, during: run }
  two-leaders: { time: etcds.leaders > 1, during: run }
  two-majorities: { time: rings.majorities > 1, during: run }
expect:
  - { name: the cache has one primary, always: cache.primaries == 1 }
  - { name: the whole lab has one primary, always: all.primaries <= 1 }
