# A RabbitMQ cluster of three nodes. The client declares the quorum queue "orders", which has a replica on each node.
#
#   client -- switch -- mq1, mq2, mq3
name: rabbitmq

topology:
  defaults:
    kind: linux
    image: chaos/linux
    config: { vars: { chaos: { addresses: auto } } }
  groups:
    servers:
      labels: { role: server }
      config: { vars: { chaos: { packages: [rabbitmq-server] } } }
      binds: [rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf, start.sh:/start.sh]
      cmd: bash /start.sh

  nodes:
    mq1: { group: servers }
    mq2: { group: servers }
    mq3: { group: servers }
    client:
      config: { vars: { chaos: { packages: [python3-pika] } } }
      binds: [client.py:/client.py]
    switch: { image: chaos/bridge }

  links:
    - endpoints: [mq1:eth1, switch:eth1]
    - endpoints: [mq2:eth1, switch:eth2]
    - endpoints: [mq3:eth1, switch:eth3]
    - endpoints: [client:eth1, switch:eth4]
