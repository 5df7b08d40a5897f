# One service runs at two sites with three addresses, so that three failover designs can be tested with the same fault.
#
#   users-a               users-b
#     r-a ------ wan ------ r-b         eBGP between the routers, and from each router to its local server
#    sw-a ====== dci ====== sw-b        10.0.0.0/24; only VRRP and its address use the dci link
#   server-a              server-b      TCP port 7000 answers each line with the server's name
#
#   10.0.0.100   VRRP on the stretched VLAN; server-a is master
#   192.0.2.1    a host route, on both loopbacks; server-b announces it with a longer AS path
#   192.0.2.2    anycast, on both loopbacks; each site serves its own users
#
# TIMERS is plain (VRRP advertisements every second, BGP hold time 9 s) or tuned (VRRP and BFD every 300 ms, more gratuitous ARP).
name: anycast-sites

topology:
  defaults:
    kind: linux
  groups:
    users:
      image: chaos/linux
    switches:
      image: chaos/bridge
    routers:
      image: chaos/frr
      binds:
        - config/daemons:/etc/frr/daemons:ro
        - config/__clabNodeName__.frr.conf:/etc/frr/frr.conf:ro
      exec:
        - &bfd sh -c '[ ${TIMERS:=plain} = plain ] || vtysh -c configure -c "router bgp" -c "neighbor lan bfd"'
    servers:
      # This image has both FRR and keepalived.
      image: chaos/firewall
      # With forwarding on, a server would forward packets for an address that it has released.
      sysctls: { net.ipv4.ip_forward: 0 }
      binds:
        - config/daemons:/etc/frr/daemons:ro
        - config/__clabNodeName__.frr.conf:/etc/frr/frr.conf:ro
        - config/keepalived.conf:/etc/keepalived/keepalived.conf:ro
        - config/${TIMERS:=plain}.timers.conf:/etc/keepalived/timers.conf:ro
        - config/say-name.py:/opt/say-name.py:ro
      exec:
        - *bfd
        - sh -c 'python3 /opt/say-name.py &'

  nodes:
    users-a:
      group: users
      labels: { site: a, role: client }
      exec: [ip address add 10.1.0.10/24 dev eth1, ip route replace default via 10.1.0.1]
    r-a: { group: routers, labels: { site: a, role: router } }
    sw-a: { group: switches, labels: { site: a, role: switch } }
    server-a:
      group: servers
      labels: { site: a, role: server }
      env: { PRIORITY: 150 }
      exec: [ip address add 10.0.0.11/24 dev eth1, ip route add 10.0.0.0/8 via 10.0.0.1]
    users-b:
      group: users
      labels: { site: b, role: client }
      exec: [ip address add 10.2.0.10/24 dev eth1, ip route replace default via 10.2.0.1]
    r-b: { group: routers, labels: { site: b, role: router } }
    sw-b: { group: switches, labels: { site: b, role: switch } }
    server-b:
      group: servers
      labels: { site: b, role: server }
      env: { PRIORITY: 100 }
      exec: [ip address add 10.0.0.12/24 dev eth1, ip route add 10.0.0.0/8 via 10.0.0.2]

  links:
    - endpoints: [users-a:eth1, r-a:eth1]
    - endpoints: [users-b:eth1, r-b:eth1]
    - endpoints: [r-a:eth2, sw-a:eth1]
    - endpoints: [r-b:eth2, sw-b:eth1]
    - endpoints: [server-a:eth1, sw-a:eth2]
    - endpoints: [server-b:eth1, sw-b:eth2]
    - endpoints: [r-a:eth3, r-b:eth3]
      vars: { chaos: { name: wan } }
    - endpoints: [sw-a:eth3, sw-b:eth3]
      vars: { chaos: { name: dci } }
