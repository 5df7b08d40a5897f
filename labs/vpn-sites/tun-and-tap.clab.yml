# Two separate copies of the same network, with an OpenVPN tunnel between two LANs. One tunnel uses tun, and the other uses tap.
#
#   tun-a ------- tun-server === tun-wan === tun-client ------- tun-b        routed
#   tap-a ------- tap-server === tap-wan === tap-client ------- tap-b        bridged, or routed with TAP=routed
#   10.1.0.10     10.8.0.1                   10.8.0.2           10.2.0.10
#
# Each node has a peer at the other site: the two LAN hosts are a pair, and so are the two tunnel endpoints. Each pair runs
# VRRP (keepalived) and mDNS (Avahi), and exchanges broadcast and multicast pings. The node on the right has the higher priority.
name: tun-and-tap

topology:
  defaults:
    kind: linux
    image: chaos/keepalived
    config: { vars: { chaos: { packages: [openvpn, openssl, avahi-daemon] } } }
    binds:
      - scripts:/scripts:ro
      - config/keepalived.conf:/etc/keepalived/keepalived.conf:ro
      - config/lan-b:/etc/openvpn/lan-b:ro
    env: { POINT_TO_POINT: '${POINT_TO_POINT:=yes}' }
  groups:
    host-a:
      env: { IFACE: eth1, ADDRESS: 10.1.0.10, PEER: 10.2.0.10, VRID: 51, VIP: 10.2.0.100, PRIORITY: 100 }
      exec: [sh /scripts/lan-host.sh, sh /scripts/announce.sh]
    host-b:
      env: { IFACE: eth1, ADDRESS: 10.2.0.10, PEER: 10.1.0.10, VRID: 51, VIP: 10.2.0.100, PRIORITY: 150 }
      exec: [sh /scripts/lan-host.sh, sh /scripts/announce.sh]
    server:
      env: { IFACE: vpn, ADDRESS: 10.8.0.1, PEER: 10.8.0.2, VRID: 52, VIP: 10.8.0.100, PRIORITY: 100 }
      exec: [sh /scripts/tunnel.sh server, sh /scripts/announce.sh]
    client:
      env: { IFACE: vpn, ADDRESS: 10.8.0.2, PEER: 10.8.0.1, VRID: 52, VIP: 10.8.0.100, PRIORITY: 150 }
      exec: [sh /scripts/tunnel.sh client, sh /scripts/announce.sh]

  nodes:
    tun-a: { group: host-a, env: { MODE: tun, PEER_NAME: tun-b } }
    tun-server: { group: server, env: { MODE: tun, PEER_NAME: tun-client } }
    tun-client: { group: client, env: { MODE: tun, PEER_NAME: tun-server } }
    tun-b: { group: host-b, env: { MODE: tun, PEER_NAME: tun-a } }

    tap-a: { group: host-a, env: { MODE: '${TAP:=bridged}-tap', PEER_NAME: tap-b } }
    tap-server: { group: server, env: { MODE: '${TAP:=bridged}-tap', PEER_NAME: tap-client } }
    tap-client: { group: client, env: { MODE: '${TAP:=bridged}-tap', PEER_NAME: tap-server } }
    tap-b: { group: host-b, env: { MODE: '${TAP:=bridged}-tap', PEER_NAME: tap-a } }

  links:
    - endpoints: [tun-a:eth1, tun-server:eth1]
    - endpoints: [tun-server:eth2, tun-client:eth2]
      vars: { chaos: { name: tun-wan, mtu: 1500 } }
    - endpoints: [tun-client:eth1, tun-b:eth1]

    - endpoints: [tap-a:eth1, tap-server:eth1]
    - endpoints: [tap-server:eth2, tap-client:eth2]
      vars: { chaos: { name: tap-wan, mtu: 1500 } }
    - endpoints: [tap-client:eth1, tap-b:eth1]
