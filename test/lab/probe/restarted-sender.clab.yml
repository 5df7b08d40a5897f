# Like a container, `client` boots with a default route that leads nowhere, and gets its addresses later. `server` drops
# the packets whose source address or port is not the one that their probe had at first.
name: restarted-sender
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    client:
      exec:
        - ip link add early up type dummy
        - ip address add 172.29.0.2/24 dev early
        - ip address add fd29::2/64 dev early nodad
        - ip route add default dev early metric 9
        - ip -6 route add default dev early metric 9
        - sleep 1
        - ip address add 10.5.1.1/24 dev eth1
        - ip address add fd01::1/64 dev eth1 nodad
        - ip route add 10.5.8.0/24 via 10.5.1.2
        - ip address add 10.5.9.1/32 dev lo
    server:
      image: chaos/firewall
      exec:
        - ip address add 10.5.1.2/24 dev eth1
        - ip address add fd01::2/64 dev eth1 nodad
        - ip route add 10.5.9.1 via 10.5.1.1
        - nft add table inet sources
        - nft add chain inet sources in { type filter hook input priority 0 ; }
        - nft add rule inet sources in ip saddr 172.29.0.2 drop
        - nft add rule inet sources in ip6 saddr fd29::2 drop
        - nft add rule inet sources in udp dport 7001 udp sport != 7000 drop
        - nft add rule inet sources in udp dport 7002 ip saddr != 10.5.9.1 drop
        - nft add rule inet sources in ip daddr 10.5.8.0/24 ip saddr != 10.5.9.1 drop
        - ip route add local 10.5.8.0/24 dev lo
  links:
    - endpoints: [client:eth1, server:eth1]
