# A firewall pair with conntrackd, for IPv4 and IPv6. The reference monitors write to cmd.log in their nodes. They run at
# real-time priority, because they timestamp events when they read them.
name: tables

topology:
  defaults: { kind: linux, image: chaos/linux }
  groups:
    firewalls:
      image: chaos/firewall
      cmd: sh /firewall.sh
      binds:
        - firewall.sh:/firewall.sh:ro
        - keepalived.conf:/etc/keepalived/keepalived.conf:ro
        - ../../../../labs/two-site-firewall/config/nftables.conf:/etc/nftables.conf:ro
        - ../../../../labs/two-site-firewall/config/__clabNodeName__.conntrackd.conf:/etc/conntrackd/conntrackd.conf:ro
  nodes:
    client:
      cmd: chrt -f 1 ip -timestamp monitor neigh address
      exec:
        - ip address add 10.0.1.10/24 dev eth1
        - ip address add fd01::10/64 dev eth1
        - ip route add default via 10.0.1.1
        - ip route add default via fd01::1
    outside:
      cmd: chrt -f 1 bridge -timestamp monitor fdb
      exec:
        - sleep 0.1
        - ip link add br0 up type bridge
        - ip link set eth1 master br0
        - ip link set eth2 master br0
        - ip link set eth3 master br0
    fw-a:
      group: firewalls
      env: { PRIORITY: 150, ADDRESS: 172.31.51.1/30 }
    fw-b:
      group: firewalls
      env: { PRIORITY: 100, ADDRESS: 172.31.51.2/30 }
    inside: { image: chaos/bridge }
    server:
      exec:
        - ip address add 10.0.2.10/24 dev eth1
        - ip address add fd02::10/64 dev eth1
        - ip route add default via 10.0.2.1
        - ip route add default via fd02::1
  links:
    - endpoints: [client:eth1, outside:eth1]
    - type: veth
      endpoints:
        - { node: fw-a, interface: eth1, mac: '02:00:00:00:00:0a' }
        - { node: outside, interface: eth2 }
    - type: veth
      endpoints:
        - { node: fw-b, interface: eth1, mac: '02:00:00:00:00:0b' }
        - { node: outside, interface: eth3 }
    - endpoints: [fw-a:eth2, inside:eth1]
    - endpoints: [fw-b:eth2, inside:eth2]
    - endpoints: [server:eth1, inside:eth3]
