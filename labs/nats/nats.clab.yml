# Three NATS servers with JetStream. The client creates the stream "orders" with three replicas.
#
#   client -- switch -- nats1, nats2, nats3
name: nats

topology:
  defaults:
    kind: linux
    image: chaos/linux
    config: { vars: { chaos: { addresses: auto } } }
  groups:
    servers:
      labels: { role: server }
      config: { vars: { chaos: { packages: [nats-server] } } }
      binds: [nats.conf:/etc/nats.conf, role.sh:/role.sh]
      cmd: sh -c 'exec nats-server --config /etc/nats.conf --name $(hostname)'

  nodes:
    nats1: { group: servers }
    nats2: { group: servers }
    nats3: { group: servers }
    client:
      binds: [client.py:/client.py]
    switch: { image: chaos/bridge }

  links:
    - endpoints: [nats1:eth1, switch:eth1]
    - endpoints: [nats2:eth1, switch:eth2]
    - endpoints: [nats3:eth1, switch:eth3]
    - endpoints: [client:eth1, switch:eth4]
