# Three Valkey servers, each with a Sentinel, and a client on one switch. v1 starts as the primary.
name: valkey-sentinel
topology:
  defaults: { kind: linux }
  groups:
    servers:
      image: campaign/valkey
      labels: { role: server }
      config: { vars: { chaos: { disks: [{ path: /var/lib/valkey, size: 64MiB }] } } }
      binds: [valkey.conf:/etc/lab.conf, start.sh:/start.sh]
      cmd: sh /start.sh
  nodes:
    v1: { group: servers, env: { ID: '1' } }
    v2: { group: servers, env: { ID: '2' } }
    v3: { group: servers, env: { ID: '3' } }
    client:
      image: chaos/linux
      binds: [client.py:/client.py]
      cmd: python3 /client.py sentinel 3
      exec: [ip address add 10.0.0.10/24 dev eth1]
    sw: { image: chaos/bridge }
  links:
    - endpoints: [v1:eth1, sw:eth1]
    - endpoints: [v2:eth1, sw:eth2]
    - endpoints: [v3:eth1, sw:eth3]
    - endpoints: [client:eth1, sw:eth4]
