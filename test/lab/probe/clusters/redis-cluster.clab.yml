# Three Redis Cluster masters, and r1, a replica of m1. r1 forms the cluster with redis-cluster.sh.
name: redis-cluster
topology:
  defaults: { kind: linux }
  groups:
    redis:
      image: chaos/redis
      binds: [redis-cluster.sh:/redis-cluster.sh:ro]
      env:
        {
          REDIS_SETTINGS: cluster-enabled yes; cluster-node-timeout 2000; repl-diskless-sync-delay 0,
        }
  nodes:
    switch: { image: chaos/bridge }
    m1: { group: redis, exec: [ip address add 10.0.0.1/24 dev eth1] }
    m2: { group: redis, exec: [ip address add 10.0.0.2/24 dev eth1] }
    m3: { group: redis, exec: [ip address add 10.0.0.3/24 dev eth1] }
    r1:
      group: redis
      exec:
        [
          ip address add 10.0.0.4/24 dev eth1,
          sh -c 'sh /redis-cluster.sh form >/tmp/form.log 2>&1 &',
        ]
    near: { image: chaos/linux, exec: [ip address add 10.0.0.11/24 dev eth1] }
    far: { image: chaos/linux, exec: [ip address add 10.0.0.12/24 dev eth1] }
  links:
    - endpoints: ['m1:eth1', 'switch:eth1']
    - endpoints: ['m2:eth1', 'switch:eth2']
    - endpoints: ['m3:eth1', 'switch:eth3']
    - endpoints: ['r1:eth1', 'switch:eth4']
    - endpoints: ['near:eth1', 'switch:eth5']
    - endpoints: ['far:eth1', 'switch:eth6']
