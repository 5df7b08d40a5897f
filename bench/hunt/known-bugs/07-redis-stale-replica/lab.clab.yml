# A Redis master, one replica and a witness, each with a Sentinel, and a client, on one switch.
name: redis-pair
topology:
  defaults: { kind: linux }
  groups:
    servers:
      image: chaos/redis
      env:
        SENTINEL_WATCHES: 10.1.0.1
        SENTINEL_SETTINGS: down-after-milliseconds 5000; failover-timeout 10000
  nodes:
    sw: { image: chaos/bridge }
    redis1:
      group: servers
      env: { REDIS_SETTINGS: save ""; appendonly yes; appendfsync always }
      exec: [ip address add 10.1.0.1/24 dev eth1]
    redis2:
      group: servers
      env:
        REDIS_FOLLOWS: 10.1.0.1
        REDIS_SETTINGS: save ""; appendonly ${APPENDONLY:=no}; appendfsync always
      exec: [ip address add 10.1.0.2/24 dev eth1]
    witness:
      group: servers
      env: { REDIS_SERVER: 'off' }
      exec: [ip address add 10.1.0.3/24 dev eth1]
    client:
      image: chaos/linux
      exec: [ip address add 10.1.0.10/24 dev eth1]
  links:
    - endpoints: [redis1:eth1, sw:eth1]
    - endpoints: [redis2:eth1, sw:eth2]
    - endpoints: [witness:eth1, sw:eth3]
    - endpoints: [client:eth1, sw:eth4]
