# A primary (v1), two replicas and three Sentinels with default timers.
name: valkey-failback
topology:
  defaults: { kind: linux, image: campaign/valkey }
  groups:
    replicas:
      cmd: valkey-server --dir /tmp --protected-mode no --replicaof 10.0.0.1 6379
    sentinels:
      binds: [sentinel.conf:/etc/sentinel.conf:ro]
      cmd: sh -c 'cp /etc/sentinel.conf /tmp && exec valkey-sentinel /tmp/sentinel.conf'
  nodes:
    v1:
      cmd: valkey-server --dir /tmp --protected-mode no --repl-diskless-sync-delay 0
      exec: [ip address add 10.0.0.1/24 dev eth1]
    v2: { group: replicas, exec: [ip address add 10.0.0.2/24 dev eth1] }
    v3: { group: replicas, exec: [ip address add 10.0.0.3/24 dev eth1] }
    s1: { group: sentinels, exec: [ip address add 10.0.0.11/24 dev eth1] }
    s2: { group: sentinels, exec: [ip address add 10.0.0.12/24 dev eth1] }
    s3: { group: sentinels, exec: [ip address add 10.0.0.13/24 dev eth1] }
    sw: { image: chaos/bridge }
  links:
    - endpoints: [v1:eth1, sw:eth1]
    - endpoints: [v2:eth1, sw:eth2]
    - endpoints: [v3:eth1, sw:eth3]
    - endpoints: [s1:eth1, sw:eth11]
    - endpoints: [s2:eth1, sw:eth12]
    - endpoints: [s3:eth1, sw:eth13]
