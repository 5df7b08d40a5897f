# Redis with two replicas, and three sentinels that promote a replica when the master fails.
name: redis-sentinel

x-redis: &redis
  image: redis:7
  restart: always
  healthcheck:
    test: [CMD, redis-cli, ping]
    interval: 2s

services:
  master:
    <<: *redis
    command: redis-server
    ports: ['6379:6379']
    volumes: ['master-data:/data']

  replica:
    <<: *redis
    command: redis-server --replicaof master 6379
    deploy: { replicas: 2 }
    depends_on:
      master: { condition: service_healthy }

  sentinel:
    <<: *redis
    # Sentinel saves its state in its configuration file, so the file is written only once.
    command:
      - sh
      - -c
      - |
        test -e sentinel.conf || cat > sentinel.conf <<END
        sentinel resolve-hostnames yes
        sentinel monitor mymaster master 6379 2
        sentinel down-after-milliseconds mymaster 5000
        sentinel failover-timeout mymaster 10000
        END
        exec redis-server sentinel.conf --sentinel
    healthcheck:
      test: [CMD, redis-cli, -p, '26379', ping]
      interval: 2s
    deploy: { replicas: 3 }
    depends_on:
      master: { condition: service_healthy }

volumes:
  master-data:
