name: haproxy
about: Pauses the load balancer of site A, then kills that of site B. The other site keeps working each time.
lab: ../../../labs/redis-behind-haproxy/redis-behind-haproxy.clab.yml
observe:
  replication: { replication: { poll: 500ms } }
probes:
  orders:
    ledger:
      store: redis
      from: [users-a, users-b]
      to: { users-a: lb-a, users-b: lb-b }
      members: [redis-a, redis-b, redis-c]
      reconnect: true
      timeout: 500ms
      rate: 5/s
ready: { within: 60s, hold: 3s, that: [replication.in-sync, orders.ok] }
timeline:
  - { id: paused, at: 2s, for: 5s, pause: { node: lb-a, service: haproxy } }
  - { id: killed, after: paused + 5s, for: 5s, kill: { node: lb-b, service: haproxy } }
recovery: { until: ready, at-most: 30s }
measure:
  lost: { value: orders.lost, at: run.end }
expect:
  - {
      name: the paused balancer answers no request,
      never: 'orders.told["users-a"] == acked',
      during: paused.start + 1s .. paused.end - 1s,
    }
  - {
      name: site B works while the balancer of site A is paused,
      always: 'orders.told["users-b"] == acked',
      during: paused,
    }
  - {
      name: requests to the killed balancer fail,
      always: 'orders.told["users-b"] == failed',
      during: killed.start + 1s .. killed.end - 1s,
    }
  - {
      name: site A works while the balancer of site B is down,
      always: 'orders.told["users-a"] == acked',
      during: killed,
    }
  - {
      name: both sites recover,
      eventually: 'orders.told["users-a"] == acked and orders.told["users-b"] == acked',
      of: killed.end,
      within: 8s,
      hold: 3s,
    }
  - { name: no order is lost, that: orders.lost == 0, at: run.end }
