# Two PostgreSQL servers and two Redis servers, with and without syncing. Their images keep the data on disks.
name: power-failure
topology:
  defaults: { kind: linux }
  nodes:
    client:
      image: chaos/linux
      exec:
        - ip address add 10.0.1.1/24 dev eth1
        - ip address add 10.0.2.1/24 dev eth2
        - ip address add 10.0.3.1/24 dev eth3
        - ip address add 10.0.4.1/24 dev eth4
    pg-on:
      image: chaos/postgres
      env: { POSTGRES_SETTINGS: fsync=on }
      exec: [ip address add 10.0.1.2/24 dev eth1]
    pg-off:
      image: chaos/postgres
      env: { POSTGRES_SETTINGS: fsync=off }
      exec: [ip address add 10.0.2.2/24 dev eth1]
    redis-always:
      image: chaos/redis
      env: { REDIS_SETTINGS: appendonly yes; appendfsync always }
      exec: [ip address add 10.0.3.2/24 dev eth1]
    redis-no:
      image: chaos/redis
      env: { REDIS_SETTINGS: appendonly yes; appendfsync no }
      exec: [ip address add 10.0.4.2/24 dev eth1]
  links:
    - endpoints: [client:eth1, pg-on:eth1]
    - endpoints: [client:eth2, pg-off:eth1]
    - endpoints: [client:eth3, redis-always:eth1]
    - endpoints: [client:eth4, redis-no:eth1]
