# Databases that exist before a run and outlive it. Two of them have a replica.
name: records
topology:
  defaults: { kind: linux }
  nodes:
    pg-a: { image: chaos/postgres, exec: [ip address add 10.0.1.1/24 dev eth1] }
    pg-b:
      image: chaos/postgres
      env: { POSTGRES_FOLLOWS: 10.0.1.1 }
      exec: [ip address add 10.0.1.2/24 dev eth1]
    redis-a: { image: chaos/redis, exec: [ip address add 10.0.2.1/24 dev eth1] }
    redis-b:
      image: chaos/redis
      env: { REDIS_FOLLOWS: 10.0.2.1 }
      exec: [ip address add 10.0.2.2/24 dev eth1]
    etcd: { image: chaos/etcd, exec: [ip address add 10.0.3.1/24 dev eth1] }
    maria: { image: chaos/mariadb, exec: [ip address add 10.0.3.2/24 dev eth1] }
  links:
    - endpoints: [pg-a:eth1, pg-b:eth1]
    - endpoints: [redis-a:eth1, redis-b:eth1]
    - endpoints: [etcd:eth1, maria:eth1]
