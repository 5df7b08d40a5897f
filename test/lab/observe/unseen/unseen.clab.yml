# The client reaches the server through fw1 or fw2. Both translate its address, and fw2 drops the replies from port 81.
# The switch has a MAC entry like those that EVPN writes. The last two nodes run OSPF daemons that chaos does not observe.
name: unseen
topology:
  defaults:
    kind: linux
    image: chaos/linux
    sysctls:
      { net.ipv4.conf.all.ignore_routes_with_linkdown: 1, net.netfilter.nf_conntrack_acct: 1 }
  groups:
    firewalls:
      exec:
        - ip address add 10.0.1.1/30 dev eth1
        - ip address add 10.0.2.1/30 dev eth2
        - ip route add 192.0.2.1 via 10.0.1.2
        - ip route add 192.0.2.2 via 10.0.2.2
        - iptables -t nat -A POSTROUTING -o eth2 -j SNAT --to-source 192.0.2.3
  nodes:
    client:
      exec:
        - ip address add 192.0.2.1/32 dev lo
        - ip address add 10.0.1.2/30 dev eth1
        - ip address add 10.0.1.2/30 dev eth2
        - ip route add 192.0.2.2 via 10.0.1.1 dev eth1 metric 1
        - ip route add 192.0.2.2 via 10.0.1.1 dev eth2 metric 2
    server:
      cmd: sh -c 'socat TCP-LISTEN:80,fork PIPE & socat TCP-LISTEN:81,fork PIPE'
      exec:
        - ip address add 192.0.2.2/32 dev lo
        - ip address add 10.0.2.2/30 dev eth1
        - ip address add 10.0.2.2/30 dev eth2
        - ip route add 192.0.2.3 via 10.0.2.1 dev eth1 metric 1
        - ip route add 192.0.2.3 via 10.0.2.1 dev eth2 metric 2
    fw1: { group: firewalls }
    fw2: { group: firewalls, exec: [iptables -A FORWARD -p tcp --sport 81 -j DROP] }
    sw:
      image: chaos/bridge
      exec: ['bridge fdb add 02:00:00:00:00:01 dev eth1 master extern_learn']
    numbered: { image: chaos/frr, exec: [/usr/lib/frr/ospfd --daemon --instance 1] }
    hidden: { image: chaos/firewall, exec: [/usr/lib/frr/ospf6d --daemon] }
  links:
    - endpoints: [client:eth1, fw1:eth1]
    - endpoints: [client:eth2, fw2:eth1]
    - endpoints: [server:eth1, fw1:eth2]
    - endpoints: [server:eth2, fw2:eth2]
    - endpoints: [numbered:eth1, sw:eth1]
    - endpoints: [hidden:eth1, sw:eth2]
