# Redis with Sentinel at two sites, as in redis-sites, with a load balancer at each site. Clients connect only to the HAProxy
# at their own site, which finds the master with a health check.
#
#   users-a   lb-a                    lb-b   users-b
#         \   /                          \   /
#         sw-a ========== wan ========== sw-b
#          |                             /  \
#       redis-a                    redis-b  redis-c
name: redis-behind-haproxy

topology:
  defaults:
    kind: linux
  groups:
    switches:
      image: chaos/bridge
    servers:
      image: chaos/redis
      env:
        SENTINEL_WATCHES: 10.1.0.1
        SENTINEL_QUORUM: 2
        SENTINEL_SETTINGS: down-after-milliseconds ${DOWN_AFTER:=5000}
        # The master accepts writes only if MIN_REPLICAS replicas responded within MAX_LAG seconds. 0 disables this rule.
        REDIS_SETTINGS: min-replicas-to-write ${MIN_REPLICAS:=0}; min-replicas-max-lag ${MAX_LAG:=3}
    balancers:
      image: chaos/haproxy
      binds:
        # With "role", any server that reports itself as master is used. With "sentinels", most sentinels must also agree.
        - config/${MASTER_BY:=role}.haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    users:
      image: chaos/linux

  nodes:
    sw-a:
      group: switches
      labels: { site: a, role: switch }
    sw-b:
      group: switches
      labels: { site: b, role: switch }
    redis-a:
      group: servers
      labels: { site: a, role: server }
      exec:
        - ip address add 10.1.0.1/24 dev eth1
    redis-b:
      group: servers
      labels: { site: b, role: server }
      env: { REDIS_FOLLOWS: 10.1.0.1 }
      exec:
        - ip address add 10.1.0.2/24 dev eth1
    redis-c:
      group: servers
      labels: { site: b, role: server }
      env: { REDIS_FOLLOWS: 10.1.0.1 }
      exec:
        - ip address add 10.1.0.3/24 dev eth1
    lb-a:
      group: balancers
      labels: { site: a, role: balancer }
      exec:
        - ip address add 10.1.0.21/24 dev eth1
    lb-b:
      group: balancers
      labels: { site: b, role: balancer }
      exec:
        - ip address add 10.1.0.22/24 dev eth1
    users-a:
      group: users
      labels: { site: a, role: client }
      exec:
        - ip address add 10.1.0.11/24 dev eth1
    users-b:
      group: users
      labels: { site: b, role: client }
      exec:
        - ip address add 10.1.0.12/24 dev eth1

  links:
    - endpoints: [sw-a:eth1, sw-b:eth1]
      vars: { chaos: { name: wan, rate: 100mbit } }
    - endpoints: [sw-a:eth2, redis-a:eth1]
    - endpoints: [sw-a:eth3, lb-a:eth1]
    - endpoints: [sw-a:eth4, users-a:eth1]
    - endpoints: [sw-b:eth2, redis-b:eth1]
    - endpoints: [sw-b:eth3, redis-c:eth1]
    - endpoints: [sw-b:eth4, lb-b:eth1]
    - endpoints: [sw-b:eth5, users-b:eth1]
