# Two VXLAN endpoints with a router between them. VNI 10 bridges the two hosts, with a flood list. VNI 20 is routed, with
# the entries that EVPN would install, and leads to 172.16.9.1 on vtep2.
name: vxlan
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    host1:
      exec:
        - ip address add 172.16.0.1/24 dev eth1
        - ip route replace default via 172.16.0.254
    host2:
      exec:
        - ip address add 172.16.0.2/24 dev eth1
    spine:
      exec:
        - ip address add 10.1.0.2/30 dev eth1
        - ip address add 10.2.0.2/30 dev eth2
        - ip route add 10.0.0.1 via 10.1.0.1
        - ip route add 10.0.0.2 via 10.2.0.1
    vtep1:
      env: { OWN: 1, OTHER: 2, ADDRESS: 172.16.0.254/24 dev br10, REMOTE: 172.16.9.0/24 }
      binds: [vtep.sh:/opt/vtep.sh:ro]
      exec: [sh /opt/vtep.sh]
    vtep2:
      env: { OWN: 2, OTHER: 1, ADDRESS: 172.16.9.1/32 dev lo, REMOTE: 172.16.0.0/24 }
      binds: [vtep.sh:/opt/vtep.sh:ro]
      exec: [sh /opt/vtep.sh]
  links:
    - endpoints: [host1:eth1, vtep1:eth1]
    - endpoints: [host2:eth1, vtep2:eth1]
    - endpoints: [spine:eth1, vtep1:eth2]
    - endpoints: [spine:eth2, vtep2:eth2]
