# Two unrelated installations of each daemon: a Redis master with a replica and a standalone master, two standalone etcd
# servers, and two standalone corosync nodes.
name: several-stores

topology:
  defaults:
    kind: linux
  nodes:
    sw:
      image: chaos/bridge
    cache-1:
      image: chaos/redis
      exec: [ip address add 10.0.0.1/24 dev eth1]
    cache-2:
      image: chaos/redis
      env: { REDIS_FOLLOWS: 10.0.0.1 }
      exec: [ip address add 10.0.0.2/24 dev eth1]
    sessions:
      image: chaos/redis
      exec: [ip address add 10.0.0.3/24 dev eth1]
    etcd-1:
      image: chaos/etcd
      exec: [ip address add 10.0.0.4/24 dev eth1]
    etcd-2:
      image: chaos/etcd
      exec: [ip address add 10.0.0.5/24 dev eth1]
    ring-1:
      image: chaos/corosync
      binds: [ring-1.conf:/etc/corosync/corosync.conf:ro]
      exec: [ip address add 10.0.0.6/24 dev eth1]
    ring-2:
      image: chaos/corosync
      binds: [ring-2.conf:/etc/corosync/corosync.conf:ro]
      exec: [ip address add 10.0.0.7/24 dev eth1]
  links:
    - endpoints: [sw:eth1, cache-1:eth1]
    - endpoints: [sw:eth2, cache-2:eth1]
    - endpoints: [sw:eth3, sessions:eth1]
    - endpoints: [sw:eth4, etcd-1:eth1]
    - endpoints: [sw:eth5, etcd-2:eth1]
    - endpoints: [sw:eth6, ring-1:eth1]
    - endpoints: [sw:eth7, ring-2:eth1]
