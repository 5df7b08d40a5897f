# Three routers in a ring with OSPF on every link. FRR's init script starts them, and watchfrr restarts daemons that exit.
# r3 already has a root qdisc and rules. A switch also connects r1 and r2, and is the only node on the management network.
name: ring

topology:
  defaults:
    kind: linux
    image: chaos/frr
    image-pull-policy: Never
  groups:
    routers:
      network-mode: none
      binds:
        - daemons:/etc/frr/daemons:ro
        - __clabNodeName__.conf:/etc/frr/frr.conf
  nodes:
    r1:
      group: routers
      exec:
        - sysctl -w net.ipv4.ip_forward=1
        - ip address add 10.0.12.1/24 dev eth1
        - ip address add 10.0.13.1/24 dev eth2
        - ip address add 172.31.0.1/24 dev eth3
        - ip address add 10.255.0.1/32 dev lo
        - ip route add blackhole 192.0.2.0/24
        - ip route add 203.0.113.0/24 via 10.0.12.2
        - ip address add 2001:db8:13::1/64 dev eth2 nodad
        - /usr/lib/frr/frrinit.sh start
    r2:
      group: routers
      exec:
        - sysctl -w net.ipv4.ip_forward=1
        - ip address add 10.0.12.2/24 dev eth1
        - ip address add 10.0.23.2/24 dev eth2
        - ip address add 172.31.0.2/24 dev eth3
        - ip address add 10.255.0.2/32 dev lo
        - /usr/lib/frr/frrinit.sh start
    r3:
      group: routers
      exec:
        - sysctl -w net.ipv4.ip_forward=1
        - ip address add 10.0.13.3/24 dev eth1
        - ip address add 10.0.23.3/24 dev eth2
        - ip address add 10.255.0.3/32 dev lo
        - ip address add 2001:db8:13::3/64 dev eth1 nodad
        - tc qdisc add dev eth2 root handle 7 pfifo limit 77
        - nft add table inet lab_input
        - nft add chain inet lab_input in { type filter hook input priority 0 ; }
        - nft add rule inet lab_input in tcp dport 2222 drop
        - nft add table netdev lab_egress
        - nft add chain netdev lab_egress out { type filter hook egress device eth1 priority 5 ; }
        - nft add rule netdev lab_egress out udp dport 9999 counter drop
        - /usr/lib/frr/frrinit.sh start
    sw:
      image: chaos/linux
      cmd: sleep infinity
      exec:
        - ip link add br0 up type bridge
        - ip link set eth1 master br0
        - ip link set eth2 master br0
  links:
    - endpoints: [r1:eth1, r2:eth1]
    - endpoints: [r1:eth2, r3:eth1]
    - endpoints: [r2:eth2, r3:eth2]
    - endpoints: [r1:eth3, sw:eth1]
    - endpoints: [r2:eth3, sw:eth2]
