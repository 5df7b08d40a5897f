name: galera
about: Isolates one site of a Galera cluster. The arbitrator is on the other side.
lab: ../../../labs/galera-sites/galera-sites.clab.yml
observe: { db: { quorum: { poll: 500ms } } }
probes:
  orders:
    {
      ledger:
        {
          store: mariadb,
          from: [users-a, users-b],
          to: { users-a: [db-a], users-b: [db-b] },
          rate: 2/s,
        },
    }
ready: { within: 300s, hold: 3s, that: [db.quorate == 2, db.majorities == 1, orders.ok] }
timeline:
  - { id: cut, at: 2s, for: 20s, black-hole: { link: [a-b, a-w] } }
recovery: { until: ready, at-most: 60s }
measure:
  outage-a: { max: 'orders.outage["users-a"]', during: run }
  outage-b: { max: 'orders.outage["users-b"]', during: run }
expect:
  - name: the isolated site has no majority
    eventually: db.role["db-a"] == no-leader
    of: cut.start
    within: 12s
    hold: 5s
  - {
      name: the other site keeps working,
      eventually: 'db.role["db-b"] == follower',
      of: cut.start + 10s,
      within: 5s,
      hold: 8s,
    }
  - { name: never two majorities, always: db.majorities <= 1, during: run, budget: { total: 15s } }
  - { name: no acknowledged write is lost, always: orders.lost == 0, during: run }
