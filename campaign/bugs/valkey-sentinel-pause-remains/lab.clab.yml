# A primary (v1), its replica (v2) and one Sentinel.
name: valkey-coordinated
topology:
  defaults: { kind: linux, image: campaign/valkey }
  nodes:
    v1:
      cmd: valkey-server --dir /tmp --protected-mode no --repl-diskless-sync-delay 0
      exec: [ip address add 10.0.0.1/24 dev eth1]
    v2:
      cmd: valkey-server --dir /tmp --protected-mode no --replicaof 10.0.0.1 6379
      exec: [ip address add 10.0.0.2/24 dev eth1]
    sentinel:
      binds: [sentinel.conf:/etc/sentinel.conf:ro]
      cmd: sh -c 'cp /etc/sentinel.conf /tmp && exec valkey-sentinel /tmp/sentinel.conf'
      exec: [ip address add 10.0.0.3/24 dev eth1]
    sw: { image: chaos/bridge }
  links:
    - endpoints: [v1:eth1, sw:eth1]
    - endpoints: [v2:eth1, sw:eth2]
    - endpoints: [sentinel:eth1, sw:eth3]
