# A master (r1), a replica (r2) and a Sentinel (r3) on one switch.
name: b4
topology:
  defaults: { kind: linux }
  nodes:
    r1:
      image: chaos/redis
      env:
        REDIS_SETTINGS: save ""; repl-diskless-sync-delay 0; hz 2
      exec:
        - ip address add 10.0.0.1/24 dev eth1
    r2:
      image: chaos/redis
      env:
        REDIS_SETTINGS: save ""; repl-diskless-sync-delay 0; hz 2
        REDIS_FOLLOWS: 10.0.0.1
      exec:
        - ip address add 10.0.0.2/24 dev eth1
    r3:
      image: chaos/redis
      env:
        REDIS_SERVER: 'off'
        SENTINEL_WATCHES: 10.0.0.1
        SENTINEL_QUORUM: 1
        SENTINEL_SETTINGS: down-after-milliseconds 3000; failover-timeout 10000
      exec:
        - ip address add 10.0.0.3/24 dev eth1
    sw:
      image: chaos/bridge
  links:
    - endpoints: [r1:eth1, sw:eth1]
      vars: { chaos: { name: west } }
    - endpoints: [r2:eth1, sw:eth2]
      vars: { chaos: { name: east } }
    - endpoints: [r3:eth1, sw:eth3]
      vars: { chaos: { name: south } }
