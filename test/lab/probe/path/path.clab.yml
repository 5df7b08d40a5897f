# A client and a router on a switch. Behind the router are site-a and site-b, which both have the address 192.0.2.1.
#
#   client -access- sw -trunk- router -short- site-a -cross- site-b
#                    |            `------------long-----------'
#                neighbor
name: path
topology:
  defaults:
    kind: linux
    image: alpine
    sysctls: { net.ipv4.ip_forward: 1, net.ipv6.conf.all.forwarding: 1 }
  nodes:
    client:
      exec:
        - ip addr add 10.0.0.2/24 dev eth1
        - ip addr add 2001:db8::2/64 dev eth1 nodad
        - ip route replace default via 10.0.0.1
        - ip -6 route replace default via 2001:db8::1
        - ip link add vx type vxlan id 1 remote 10.2.0.2 dstport 4789
        - ip addr add 10.9.0.1/24 dev vx
        - ip link set vx up
    # The switch does not learn addresses, so it floods every frame.
    sw:
      exec:
        - ip link add br0 up type bridge ageing_time 0
        - ip link set eth1 master br0
        - ip link set eth2 master br0
        - ip link set eth3 master br0
    # This node is in another subnet of the same LAN, so the router sends redirects, which quote packets.
    neighbor:
      exec:
        - ip addr add 10.4.0.2/24 dev eth1
        - ip addr add 2001:db8:4::2/64 dev eth1 nodad
        - ip route replace default via 10.4.0.1
        - ip -6 route replace default via 2001:db8:4::1
        - sh -c 'echo 2001:db8:a::1 web.test >/tmp/hosts'
        - dnsmasq --no-resolv --addn-hosts=/tmp/hosts --local-ttl=4 --local=/test/ --cname=www.test,web.test --user=root
    router:
      exec:
        - ip addr add 10.0.0.1/24 dev eth1
        - ip addr add 10.4.0.1/24 dev eth1
        - ip addr add 2001:db8::1/64 dev eth1 nodad
        - ip addr add 2001:db8:4::1/64 dev eth1 nodad
        - ip addr add 10.1.0.1/24 dev eth2
        - ip addr add 10.2.0.1/24 dev eth3
        - ip route add 192.0.2.0/24 via 10.1.0.2
    site-a:
      exec:
        - ip addr add 10.1.0.2/24 dev eth1
        - ip addr add 10.3.0.1/24 dev eth2
        - ip addr add 192.0.2.1/32 dev lo
        - ip addr add 192.0.2.2/32 dev lo
        - ip route replace default via 10.1.0.1
        - ip route add blackhole 10.3.0.2
    site-b:
      exec:
        - ip addr add 10.2.0.2/24 dev eth1
        - ip addr add 10.3.0.2/24 dev eth2
        - ip addr add 192.0.2.1/32 dev lo
        - ip route replace default via 10.2.0.1
        - ip link add vx type vxlan id 1 remote 10.0.0.2 dstport 4789
        - ip addr add 10.9.0.2/24 dev vx
        - ip link set vx up
  links:
    - { endpoints: ['client:eth1', 'sw:eth1'], vars: { chaos: { name: access } } }
    - { endpoints: ['router:eth1', 'sw:eth2'], vars: { chaos: { name: trunk } } }
    - { endpoints: ['sw:eth3', 'neighbor:eth1'], vars: { chaos: { name: side } } }
    - { endpoints: ['router:eth2', 'site-a:eth1'], vars: { chaos: { name: short } } }
    - { endpoints: ['router:eth3', 'site-b:eth1'], vars: { chaos: { name: long } } }
    - { endpoints: ['site-a:eth2', 'site-b:eth2'], vars: { chaos: { name: cross } } }
