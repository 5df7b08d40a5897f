# Two dual-stack routers with two equal-cost links, and a reference monitor. r1 also has static routes.
name: two-ways

topology:
  defaults:
    kind: linux
    image: chaos/frr
    binds: [frr.conf:/etc/frr/frr.conf:ro]
    # ospf6d derives its router ID from the addresses that exist when it starts.
    cmd: sh -c 'sleep 1; cd /usr/lib/frr; ./zebra -d; ./ospfd -d; ./ospf6d -d; sleep 1; vtysh -b; exec chrt -f 1 ip -oneline -tshort monitor route nexthop link address'
  nodes:
    r1:
      exec:
        - ip address add 10.0.0.1/32 dev lo
        - ip address add fd00::1/128 dev lo
        - ip address add 10.0.1.1/24 dev eth1
        - ip address add 10.0.2.1/24 dev eth2
        - ip route add 10.7.0.0/16 via 10.0.1.2
        - ip route add 10.8.0.0/16 nexthop via 10.0.1.2 nexthop via 10.0.2.2
        - ip route add 10.9.0.0/16 via 10.0.2.2
    r2:
      exec:
        - ip address add 10.0.0.2/32 dev lo
        - ip address add fd00::2/128 dev lo
        - ip address add 10.0.1.2/24 dev eth1
        - ip address add 10.0.2.2/24 dev eth2
  links:
    - { endpoints: [r1:eth1, r2:eth1], vars: { chaos: { name: link1 } } }
    - { endpoints: [r1:eth2, r2:eth2], vars: { chaos: { name: link2 } } }
