# An existing lab with etcd and a client.
name: store
topology:
  defaults: { kind: linux, image-pull-policy: Never, network-mode: none }
  nodes:
    db:
      image: chaos/etcd
      exec:
        - ip address add 10.0.0.1/24 dev eth1
        - sh -c 'etcd --data-dir /tmp/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.0.0.1:2379 >/dev/null 2>&1 &'
    client:
      image: chaos/linux
      exec: [ip address add 10.0.0.2/24 dev eth1]
  links:
    - endpoints: [db:eth1, client:eth1]
