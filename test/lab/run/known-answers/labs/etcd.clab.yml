# A single member elects itself within two election timeouts of its start.
name: etcd
topology:
  nodes:
    db:
      kind: linux
      image: chaos/etcd
      env:
        ETCD_INITIAL_CLUSTER: db=http://10.0.0.1:2380
        ETCD_HEARTBEAT_INTERVAL: '20'
        ETCD_ELECTION_TIMEOUT: '100'
      exec: [ip address add 10.0.0.1/24 dev eth1]
    peer: { kind: linux, image: chaos/linux }
  links:
    - endpoints: [db:eth1, peer:eth1]
