# The same VLAN at two sites, carried over a routed network as VXLAN (flood and learn, one peer: RFC 7348).
#
#   r1 h1 bad            r2 h2       one broadcast domain, VIP 10.0.0.254
#     leaf-a            leaf-b       each has a bridge and a VXLAN endpoint
#      ra ===== dci ===== rb         OSPF provides the routes between the endpoints: hello 2 s, dead interval 8 s
#
# STORM_CONTROL limits the broadcasts that leaf-a accepts from the host "bad", in frames per second. The default is no limit.
name: vxlan-sites

topology:
  defaults:
    kind: linux
  groups:
    hosts:
      image: chaos/linux
    leafs:
      image: chaos/linux
    routers:
      image: chaos/frr
      binds:
        - config/daemons:/etc/frr/daemons:ro
        - config/__clabNodeName__.frr.conf:/etc/frr/frr.conf:ro
    gateways:
      image: chaos/keepalived
      env: { ADVERT: 1 }
      binds:
        - config/__clabNodeName__.conf:/etc/keepalived/keepalived.conf:ro

  nodes:
    leaf-a:
      group: leafs
      labels: { site: a, role: switch }
      exec:
        - ip address add 192.168.1.1/30 dev eth9
        - ip route add default via 192.168.1.2
        - ip link add br0 type bridge mcast_snooping 0
        - ip link add vxlan10 type vxlan id 10 local 192.168.1.1 remote 192.168.2.1 dstport 4789
        - ip link set eth1 master br0
        - ip link set eth2 master br0
        - ip link set eth3 master br0
        - ip link set vxlan10 master br0
        - ip link set vxlan10 up
        - ip link set br0 up
        - nft add table netdev control
        - nft add chain netdev control in '{ type filter hook ingress device eth3 priority 0 ; }'
        - nft add rule netdev control in ether daddr ff:ff:ff:ff:ff:ff limit rate over ${STORM_CONTROL:=1000000}/second drop
    leaf-b:
      group: leafs
      labels: { site: b, role: switch }
      exec:
        - ip address add 192.168.2.1/30 dev eth9
        - ip route add default via 192.168.2.2
        - ip link add br0 type bridge mcast_snooping 0
        - ip link add vxlan10 type vxlan id 10 local 192.168.2.1 remote 192.168.1.1 dstport 4789
        - ip link set eth1 master br0
        - ip link set eth2 master br0
        - ip link set vxlan10 master br0
        - ip link set vxlan10 up
        - ip link set br0 up
    ra:
      group: routers
      labels: { site: a, role: router }
      exec: [ip address add 192.168.1.2/30 dev eth1, ip address add 192.168.0.1/30 dev eth2]
    rb:
      group: routers
      labels: { site: b, role: router }
      exec: [ip address add 192.168.2.2/30 dev eth1, ip address add 192.168.0.2/30 dev eth2]
    r1:
      group: gateways
      labels: { site: a, role: gateway }
      exec: [ip address add 10.0.0.251/24 dev eth1]
    r2:
      group: gateways
      labels: { site: b, role: gateway }
      exec: [ip address add 10.0.0.252/24 dev eth1]
    h1: { group: hosts, labels: { site: a }, exec: [ip address add 10.0.0.1/24 dev eth1] }
    h2: { group: hosts, labels: { site: b }, exec: [ip address add 10.0.0.2/24 dev eth1] }
    bad: { group: hosts, labels: { site: a }, exec: [ip address add 10.0.0.9/24 dev eth1] }

  links:
    - endpoints: [r1:eth1, leaf-a:eth1]
      vars: { chaos: { rate: 10mbit, limit: 100, mtu: 1450 } }
    - endpoints: [h1:eth1, leaf-a:eth2]
      vars: { chaos: { rate: 10mbit, limit: 100, mtu: 1450 } }
    - endpoints: [bad:eth1, leaf-a:eth3]
      vars: { chaos: { rate: 10mbit, limit: 100, mtu: 1450 } }
    - endpoints: [r2:eth1, leaf-b:eth1]
      vars: { chaos: { rate: 10mbit, limit: 100, mtu: 1450 } }
    - endpoints: [h2:eth1, leaf-b:eth2]
      vars: { chaos: { rate: 10mbit, limit: 100, mtu: 1450 } }
    - endpoints: [leaf-a:eth9, ra:eth1]
      vars: { chaos: { rate: 10mbit, limit: 100, mtu: 1500 } }
    - endpoints: [leaf-b:eth9, rb:eth1]
      vars: { chaos: { rate: 10mbit, limit: 100, mtu: 1500 } }
    - endpoints: [ra:eth2, rb:eth2]
      vars: { chaos: { name: dci, rate: '${DCI:=2}mbit', limit: 100, mtu: 1500 } }
