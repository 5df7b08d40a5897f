# A Valkey cluster with three primaries. v4 is the replica of v1.
name: valkey-rejoin
topology:
  defaults: { kind: linux }
  groups:
    servers:
      image: campaign/valkey
      binds: [operate.sh:/operate.sh]
      cmd: >-
        valkey-server --dir /tmp --protected-mode no --repl-diskless-sync-delay 0
        --cluster-enabled yes --cluster-node-timeout 4000 --cluster-allow-replica-migration no
  nodes:
    v1: { group: servers, exec: [ip address add 10.0.0.1/24 dev eth1] }
    v2: { group: servers, exec: [ip address add 10.0.0.2/24 dev eth1] }
    v3: { group: servers, exec: [ip address add 10.0.0.3/24 dev eth1] }
    v4: { group: servers, exec: [ip address add 10.0.0.4/24 dev eth1] }
    sw: { image: chaos/bridge }
  links:
    - endpoints: [v1:eth1, sw:eth1]
    - endpoints: [v2:eth1, sw:eth2]
    - endpoints: [v3:eth1, sw:eth3]
    - endpoints: [v4:eth1, sw:eth4]
