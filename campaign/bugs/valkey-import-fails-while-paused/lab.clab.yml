# A Valkey cluster with two primaries, v1 and v2. v3 is the replica of v2.
name: valkey-import
topology:
  defaults: { kind: linux }
  groups:
    servers:
      image: campaign/valkey
      binds: [setup.sh:/setup.sh]
      # With the delay, the snapshot of 100 keys takes 5 s, as it would with a large data set.
      cmd: valkey-server --dir /tmp --protected-mode no --cluster-enabled yes --repl-diskless-sync-delay 0 --rdb-key-save-delay 50000
  nodes:
    v1: { group: servers, exec: [ip address add 10.0.0.1/24 dev eth1] }
    v2: { group: servers, exec: [ip address add 10.0.0.2/24 dev eth1] }
    v3: { group: servers, exec: [ip address add 10.0.0.3/24 dev eth1] }
    sw: { image: chaos/bridge }
  links:
    - endpoints: [v1:eth1, sw:eth1]
    - endpoints: [v2:eth1, sw:eth2]
    - endpoints: [v3:eth1, sw:eth3]
