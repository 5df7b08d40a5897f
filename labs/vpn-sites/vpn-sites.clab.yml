# Two or three data centers, joined by OpenVPN and OSPF (BIRD). Site A has two OpenVPN servers. The gateway of each other
# site is connected to both servers at the same time, and OSPF prefers the tunnel to vpn-1.
#
#                    +-- vpn-1 --+-- b-1 -- gw-b          gw-b -- host-b (10.2.0.10)
#   host-a -- gw-a --+           +-- c-1 -- gw-c          gw-c -- host-c (10.3.0.10)
#  (10.1.0.10)       |
#                    +-- vpn-2 --+-- b-2 -- gw-b
#                                +-- c-2 -- gw-c
#
# The links b-1, b-2, c-1 and c-2 are the Internet paths. Each carries one tunnel.
# Site C starts its tunnels only with SITES=3.
name: vpn-sites

topology:
  defaults:
    kind: linux
    image: chaos/linux
    config: { vars: { chaos: { addresses: auto } } }
  groups:
    routers:
      image: chaos/bird
      config: { vars: { chaos: { packages: [openvpn, openssl] } } }
      binds:
        - scripts:/scripts:ro
        - config/bird.conf:/etc/bird/bird.conf:ro
        - config/clients:/etc/openvpn/clients:ro
      env:
        PROTO: ${PROTO:=udp} # udp or tcp
        SITES: ${SITES:=2}
        # The OSPF timers and OpenVPN's timeout, in seconds
        HELLO: ${HELLO:=10}
        DEAD: ${DEAD:=40}
        PING_RESTART: ${PING_RESTART:=60}

  nodes:
    host-a:
      labels: { site: a, role: host }
      exec: [ip route add 10.0.0.0/8 via 10.1.0.1]
    gw-a:
      group: routers
      labels: { site: a }
      exec: [sh /scripts/stagger.sh, sh /scripts/ospf.sh]
    vpn-1:
      group: routers
      labels: { site: a }
      exec:
        - sh /scripts/keep-arp.sh eth2 eth3
        - sh /scripts/certificates.sh gw-b gw-c
        - sh /scripts/server.sh tun1 --topology subnet --server 10.8.1.0 255.255.255.0 --client-config-dir /etc/openvpn/clients
        - sh /scripts/stagger.sh
        - sh /scripts/ospf.sh
    vpn-2:
      group: routers
      labels: { site: a }
      exec:
        - sh /scripts/keep-arp.sh eth2 eth3
        - sh /scripts/certificates.sh gw-b gw-c
        - sh /scripts/server.sh tun2 --topology subnet --server 10.8.2.0 255.255.255.0 --client-config-dir /etc/openvpn/clients
        - sh /scripts/stagger.sh
        - sh /scripts/ospf.sh

    host-b:
      labels: { site: b, role: host }
      exec: [ip route add 10.0.0.0/8 via 10.2.0.1]
    gw-b:
      group: routers
      labels: { site: b }
      exec:
        - sh /scripts/keep-arp.sh eth2 eth3
        - sh /scripts/client.sh tun1 198.51.100.1
        - sh /scripts/client.sh tun2 198.51.100.5
        - sh /scripts/stagger.sh
        - sh /scripts/ospf.sh 10.8.1.1 10.8.2.1

    host-c:
      labels: { site: c, role: host }
      exec: [ip route add 10.0.0.0/8 via 10.3.0.1]
    gw-c:
      group: routers
      labels: { site: c }
      exec:
        - sh /scripts/keep-arp.sh eth2 eth3
        - sh -c '[ "$$SITES" = 2 ] || sh /scripts/client.sh tun1 203.0.113.1'
        - sh -c '[ "$$SITES" = 2 ] || sh /scripts/client.sh tun2 203.0.113.5'
        - sh /scripts/stagger.sh
        - sh /scripts/ospf.sh 10.8.1.1 10.8.2.1

  links:
    - { endpoints: ['host-a:eth1', 'gw-a:eth1'], ipv4: [10.1.0.10/24, 10.1.0.1/24] }
    - { endpoints: ['host-b:eth1', 'gw-b:eth1'], ipv4: [10.2.0.10/24, 10.2.0.1/24] }
    - { endpoints: ['host-c:eth1', 'gw-c:eth1'], ipv4: [10.3.0.10/24, 10.3.0.1/24] }
    - { endpoints: ['gw-a:eth2', 'vpn-1:eth1'], ipv4: [10.1.1.1/30, 10.1.1.2/30] }
    - { endpoints: ['gw-a:eth3', 'vpn-2:eth1'], ipv4: [10.1.1.5/30, 10.1.1.6/30] }

    - endpoints: [vpn-1:eth2, gw-b:eth2]
      ipv4: [198.51.100.1/30, 198.51.100.2/30]
      vars: { chaos: { name: b-1, mtu: 1500 } }
    - endpoints: [vpn-2:eth2, gw-b:eth3]
      ipv4: [198.51.100.5/30, 198.51.100.6/30]
      vars: { chaos: { name: b-2, mtu: 1500 } }
    - endpoints: [vpn-1:eth3, gw-c:eth2]
      ipv4: [203.0.113.1/30, 203.0.113.2/30]
      vars: { chaos: { name: c-1, mtu: 1500 } }
    - endpoints: [vpn-2:eth3, gw-c:eth3]
      ipv4: [203.0.113.5/30, 203.0.113.6/30]
      vars: { chaos: { name: c-2, mtu: 1500 } }
