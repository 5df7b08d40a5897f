# A ZooKeeper ensemble of three servers.
#
#   client -- switch -- zk1, zk2, zk3
name: zookeeper

topology:
  defaults:
    kind: linux
    image: chaos/linux
    config: { vars: { chaos: { addresses: auto } } }
  groups:
    servers:
      labels: { role: server }
      config: { vars: { chaos: { packages: [default-jre-headless, libzookeeper-java] } } }
      binds: [zoo.cfg:/etc/zoo.cfg, start.sh:/start.sh]
      cmd: sh /start.sh

  nodes:
    zk1: { group: servers }
    zk2: { group: servers }
    zk3: { group: servers }
    client:
      config: { vars: { chaos: { packages: [python3-kazoo] } } }
      binds: [client.py:/client.py]
    switch: { image: chaos/bridge }

  links:
    - endpoints: [zk1:eth1, switch:eth1]
    - endpoints: [zk2:eth1, switch:eth2]
    - endpoints: [zk3:eth1, switch:eth3]
    - endpoints: [client:eth1, switch:eth4]
