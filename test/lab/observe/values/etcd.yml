name: etcd-values
lab: ../../../../labs/etcd-sites/etcd-sites.clab.yml
observe:
  db: { quorum: { poll: 500ms } }
  metrics:
    values:
      nodes: role=member
      metrics: { port: 2379 }
      poll: 500ms
      signals:
        is-leader: { metric: etcd_server_is_leader, type: boolean, lead: true }
        has-leader: { metric: etcd_server_has_leader, type: boolean, better: higher }
ready: { within: 60s, hold: 1s, that: [db.leaders == 1, db.quorate == 3] }
timeline:
  - { id: cut, at: 1s, for: 4s, black-hole: { node: { now: db.leader } } }
  - id: frozen
    when: { after: cut.end + 3s, that: db.leaders == 1 and db.quorate == 3, hold: 1s }
    for: 4s
    node-pause: { node: { now: db.leader } }
  - { id: killed, after: frozen + 2s, for: 3s, kill: { node: etcd-a, service: etcd } }
recovery: 3s
