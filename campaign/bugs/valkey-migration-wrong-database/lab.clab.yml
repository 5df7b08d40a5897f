# A Valkey cluster with two primaries and two databases.
name: valkey-databases
topology:
  defaults:
    kind: linux
    image: campaign/valkey
    binds: [migrate.sh:/migrate.sh]
    # With the delay, the snapshot of two keys takes 2 s, as it would with a large data set.
    cmd: valkey-server --dir /tmp --protected-mode no --cluster-enabled yes --cluster-databases 2 --rdb-key-save-delay 1000000
  nodes:
    v1: { exec: [ip address add 10.0.0.1/24 dev eth1] }
    v2: { exec: [ip address add 10.0.0.2/24 dev eth1] }
  links:
    - endpoints: [v1:eth1, v2:eth1]
