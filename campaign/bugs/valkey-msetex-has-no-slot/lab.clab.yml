# A Valkey cluster with two primaries.
name: valkey-pair
topology:
  defaults:
    kind: linux
    image: campaign/valkey
    binds: [migrate.sh:/migrate.sh]
    # With the delay, the snapshot of one key takes 1 s, as it would with a large data set.
    cmd: valkey-server --dir /tmp --protected-mode no --cluster-enabled yes --rdb-key-save-delay 1000000
  nodes:
    v1: { exec: [ip address add 10.0.0.1/24 dev eth1] }
    v2: { exec: [ip address add 10.0.0.2/24 dev eth1] }
  links:
    - endpoints: [v1:eth1, v2:eth1]
