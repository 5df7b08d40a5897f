# A Valkey cluster with three shards, and a client on one switch. The first shard has two replicas, and the others have one.
name: valkey-cluster
topology:
  defaults: { kind: linux }
  groups:
    servers:
      image: campaign/valkey
      labels: { role: server }
      config: { vars: { chaos: { disks: [{ path: /var/lib/valkey, size: 64MiB }] } } }
      binds: [valkey.conf:/etc/lab.conf]
      cmd: >-
        valkey-server /etc/lab.conf --cluster-enabled yes --cluster-node-timeout 4000
        --cluster-replica-validity-factor 0 --cluster-allow-replica-migration no
      restart-policy: always
  nodes:
    v1: { group: servers, exec: [ip address add 10.0.0.1/24 dev eth1] }
    v2: { group: servers, exec: [ip address add 10.0.0.2/24 dev eth1] }
    v3: { group: servers, exec: [ip address add 10.0.0.3/24 dev eth1] }
    v4: { group: servers, exec: [ip address add 10.0.0.4/24 dev eth1] }
    v5: { group: servers, exec: [ip address add 10.0.0.5/24 dev eth1] }
    v6: { group: servers, exec: [ip address add 10.0.0.6/24 dev eth1] }
    v7: { group: servers, exec: [ip address add 10.0.0.7/24 dev eth1] }
    client:
      image: chaos/linux
      binds: [client.py:/client.py]
      cmd: python3 /client.py cluster 7
      exec: [ip address add 10.0.0.10/24 dev eth1]
    sw: { image: chaos/bridge }
  links:
    - endpoints: [v1:eth1, sw:eth1]
    - endpoints: [v2:eth1, sw:eth2]
    - endpoints: [v3:eth1, sw:eth3]
    - endpoints: [v4:eth1, sw:eth4]
    - endpoints: [v5:eth1, sw:eth5]
    - endpoints: [v6:eth1, sw:eth6]
    - endpoints: [v7:eth1, sw:eth7]
    - endpoints: [client:eth1, sw:eth10]
