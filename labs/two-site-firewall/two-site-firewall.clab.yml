# Two sites connected at layer 2 by one inter-site link (dci). Each site has one firewall of a VRRP pair.
#
#   client-a          client-b        users 10.0.10.0/24, gateway 10.0.10.1 (the VIP)
#      |                 |
#     sw-a ==== dci ==== sw-b         one broadcast domain, STP; root sw-a
#      |                 |
#     fw-a              fw-b          keepalived (VRRP 51), nftables, conntrackd, OSPF
#      |                 |
#     r-a  ---- core --- r-b          OSPF
#      |
#    server                           10.0.30.10
#
# The VIP is the firewalls' only address in the client network 10.0.10.0/24. They talk to each other over 172.31.51.0/30.
# Only a master therefore has a connected route to the clients and announces it in OSPF, so the server's replies follow the
# VIP. With two masters there are two announcements, and each router uses the nearer one.
name: two-site-firewall

topology:
  defaults:
    kind: linux
  groups:
    clients:
      image: chaos/linux
    switches:
      image: chaos/bridge
      env:
        STP: on
        FORWARD_DELAY: ${FORWARD_DELAY:=15}
    firewalls:
      image: chaos/firewall
      env:
        # The advertisement interval in seconds. VRRPv3 supports steps of 0.01 s.
        ADVERT: ${ADVERT:=1}
        # Seconds until the master repeats its gratuitous ARP after a lower-priority advertisement. keepalived's default is 5.
        GARP_DELAY: ${GARP_DELAY:=5}
      binds:
        - config/nftables.conf:/etc/nftables.conf:ro
        - config/firewall.daemons:/etc/frr/daemons:ro
        - config/__clabNodeName__.frr.conf:/etc/frr/frr.conf:ro
        - config/__clabNodeName__.keepalived.conf:/etc/keepalived/keepalived.conf:ro
        - config/__clabNodeName__.conntrackd.conf:/etc/conntrackd/conntrackd.conf:ro
    routers:
      image: chaos/frr
      binds:
        - config/router.daemons:/etc/frr/daemons:ro
        - config/__clabNodeName__.frr.conf:/etc/frr/frr.conf:ro

  nodes:
    client-a:
      group: clients
      labels: { site: a, role: client }
      exec:
        - ip address add 10.0.10.11/24 dev eth1
        - ip route add default via 10.0.10.1
    client-b:
      group: clients
      labels: { site: b, role: client }
      exec:
        - ip address add 10.0.10.12/24 dev eth1
        - ip route add default via 10.0.10.1
    sw-a:
      group: switches
      labels: { site: a, role: switch }
      env: { BRIDGE_PRIORITY: 4096 }
    sw-b:
      group: switches
      labels: { site: b, role: switch }
      env: { BRIDGE_PRIORITY: 8192 }
    fw-a:
      group: firewalls
      labels: { site: a, role: firewall }
      exec:
        - ip address add 172.31.51.1/30 dev eth1
        - ip address add 10.0.21.1/30 dev eth2
    fw-b:
      group: firewalls
      labels: { site: b, role: firewall }
      exec:
        - ip address add 172.31.51.2/30 dev eth1
        - ip address add 10.0.22.1/30 dev eth2
    r-a:
      group: routers
      labels: { site: a, role: router }
      exec:
        - ip address add 10.0.21.2/30 dev eth1
        - ip address add 10.0.23.1/30 dev eth2
        - ip address add 10.0.30.1/24 dev eth3
    r-b:
      group: routers
      labels: { site: b, role: router }
      exec:
        - ip address add 10.0.22.2/30 dev eth1
        - ip address add 10.0.23.2/30 dev eth2
    server:
      group: clients
      labels: { site: a, role: server }
      exec:
        - ip address add 10.0.30.10/24 dev eth1
        - ip route add default via 10.0.30.1

  links:
    - endpoints: [sw-a:eth3, sw-b:eth3]
      vars: { chaos: { name: dci, rate: 100mbit } }
    - endpoints: [client-a:eth1, sw-a:eth1]
    - endpoints: [client-b:eth1, sw-b:eth1]
    - endpoints: [fw-a:eth1, sw-a:eth2]
    - endpoints: [fw-b:eth1, sw-b:eth2]
    - endpoints: [fw-a:eth2, r-a:eth1]
    - endpoints: [fw-b:eth2, r-b:eth1]
    - endpoints: [r-a:eth2, r-b:eth2]
      vars: { chaos: { name: core } }
    - endpoints: [r-a:eth3, server:eth1]
