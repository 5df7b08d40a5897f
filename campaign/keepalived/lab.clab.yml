# Two keepalived routers between a client and a server.
#
#   client -- lan ==  r1 (priority 150), r2 (priority 100)  == wan -- server
#
# Each router also tracks eth3, its own link to the node "upstream".
name: keepalived-gateway
topology:
  defaults: { kind: linux, image: chaos/linux }
  groups:
    routers:
      image: campaign/keepalived
      cmd: sh /start.sh
      binds:
        [
          start.sh:/start.sh:ro,
          vlan.sh:/vlan.sh:ro,
          edit.sh:/edit.sh:ro,
          '${CONF:=keepalived.conf}:/etc/keepalived/keepalived.conf',
        ]
      sysctls: { net.ipv6.conf.all.forwarding: 1, net.ipv6.conf.all.keep_addr_on_down: 1 }
  nodes:
    r1: { group: routers, env: { ID: 1 } }
    r2: { group: routers, env: { ID: 2 } }
    lan: { image: chaos/bridge }
    wan: { image: chaos/bridge }
    upstream: {}
    client:
      exec:
        - ip address add 10.0.1.10/24 dev eth1
        - ip route add 10.0.0.0/8 via 10.0.1.254
    server:
      exec:
        - ip address add 10.0.2.10/24 dev eth1
        - ip address add 10.9.0.1/32 dev lo
        - ip route add 10.0.1.0/24 via 10.0.2.254
  links:
    - endpoints: [r1:eth1, lan:eth1]
    - endpoints: [r2:eth1, lan:eth2]
    - endpoints: [client:eth1, lan:eth3]
    - endpoints: [r1:eth2, wan:eth1]
    - endpoints: [r2:eth2, wan:eth2]
    - endpoints: [server:eth1, wan:eth3]
    - endpoints: [r1:eth3, upstream:eth1]
    - endpoints: [r2:eth3, upstream:eth2]
