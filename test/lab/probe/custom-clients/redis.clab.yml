name: custom-redis
topology:
  defaults: { kind: linux }
  nodes:
    users:
      image: chaos/redis
      binds: [redis-client.py:/client.py]
      exec: [ip address add 10.0.1.9/24 dev eth1, ip address add 10.0.2.9/24 dev eth2]
    old:
      image: chaos/redis
      env: { REDIS_SETTINGS: repl-diskless-sync-delay 0 }
      exec: [ip address add 10.0.1.1/24 dev eth1, ip address add 10.0.3.1/24 dev eth2]
    new:
      image: chaos/redis
      env: { REDIS_FOLLOWS: 10.0.3.1, REDIS_SETTINGS: repl-diskless-sync-delay 0 }
      exec: [ip address add 10.0.2.2/24 dev eth1, ip address add 10.0.3.2/24 dev eth2]
  links:
    - endpoints: [users:eth1, old:eth1]
    - endpoints: [users:eth2, new:eth1]
    - endpoints: [old:eth2, new:eth2]
