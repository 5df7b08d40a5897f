name: databases
topology:
  defaults: { kind: linux }
  nodes:
    client:
      image: chaos/linux
      exec:
        - ip address add 10.0.1.1/24 dev eth1
        - ip address add 10.0.2.1/24 dev eth2
        - ip address add 10.0.3.1/24 dev eth3
    pg:
      image: chaos/postgres
      # Some images use a different socket path than Debian does.
      env: { POSTGRES_SETTINGS: "unix_socket_directories='/tmp'" }
      exec: [ip address add 10.0.1.2/24 dev eth1]
    redis:
      image: chaos/redis
      env: { REDIS_SETTINGS: appendonly yes; appendfsync always }
      exec: [ip address add 10.0.2.2/24 dev eth1]
    etcd: { image: chaos/etcd, exec: [ip address add 10.0.3.2/24 dev eth1] }
  links:
    - endpoints: [client:eth1, pg:eth1]
    - endpoints: [client:eth2, redis:eth1]
    - endpoints: [client:eth3, etcd:eth1]
