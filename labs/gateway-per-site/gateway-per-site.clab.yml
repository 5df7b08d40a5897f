# One VLAN across two sites. Each site has its own gateway with the same address. The switches block VRRP advertisements and
# the gateway's ARP between the sites, so both routers are master.
#
#   host-a -- sw-a ==== dci ==== sw-b -- host-b        10.0.0.0/24, gateway 10.0.0.254
#              |                  |
#             gw-a               gw-b                 priority 150 and 100
#               \--- outside ---/                     192.0.2.1
name: gateway-per-site

topology:
  defaults:
    kind: linux
    image: chaos/linux
  groups:
    switches:
      image: chaos/bridge
      binds: [filter.nft:/etc/filter.nft:ro]
      exec: [nft -f /etc/filter.nft]
    gateways:
      image: chaos/keepalived
      env: { ADVERT: 1 }
      binds: [../gateway-pair/keepalived.conf:/etc/keepalived/keepalived.conf:ro]

  nodes:
    host-a:
      labels: { site: a }
      exec:
        - ip address add 10.0.0.11/24 dev eth1
        - ip route add default via 10.0.0.254
    host-b:
      labels: { site: b }
      exec:
        - ip address add 10.0.0.12/24 dev eth1
        - ip route add default via 10.0.0.254
    sw-a: { group: switches, labels: { site: a, role: switch } }
    sw-b: { group: switches, labels: { site: b, role: switch } }
    gw-a:
      group: gateways
      labels: { site: a }
      env: { PRIORITY: 150 }
      exec:
        - ip address add 10.0.0.1/24 dev eth1
        - ip address add 10.0.1.1/30 dev eth2
        - ip route add default via 10.0.1.2
    gw-b:
      group: gateways
      labels: { site: b }
      env: { PRIORITY: 100 }
      exec:
        - ip address add 10.0.0.2/24 dev eth1
        - ip address add 10.0.2.1/30 dev eth2
        - ip route add default via 10.0.2.2
    outside:
      exec:
        - ip address add 192.0.2.1/32 dev lo
        - ip address add 10.0.1.2/30 dev eth1
        - ip address add 10.0.2.2/30 dev eth2
        - ip route add 10.0.0.0/24 via 10.0.1.1

  links:
    - endpoints: [sw-a:eth1, sw-b:eth1]
      vars: { chaos: { name: dci } }
    - endpoints: [host-a:eth1, sw-a:eth2]
    - endpoints: [host-b:eth1, sw-b:eth2]
    - endpoints: [gw-a:eth1, sw-a:eth3]
    - endpoints: [gw-b:eth1, sw-b:eth3]
    - endpoints: [gw-a:eth2, outside:eth1]
    - endpoints: [gw-b:eth2, outside:eth2]
