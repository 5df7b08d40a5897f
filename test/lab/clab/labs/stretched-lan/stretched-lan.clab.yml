# One LAN over a routed underlay. Each leaf has a bridge and a VXLAN device.
name: stretched-lan

mgmt:
  network: stretched-mgmt
  ipv4-subnet: 172.30.70.0/24

topology:
  nodes:

    leaf-a:
      kind: linux
      image: frrouting/frr:latest
      mgmt-ipv4: 172.30.70.11
      binds:
        - ./leaf-a:/etc/frr
        - ./scripts:/scripts:ro
      exec:
        - sh /scripts/vxlan.sh 10.10.17.1 10.10.17.2

    leaf-b:
      kind: linux
      image: frrouting/frr:latest
      binds:
        - ./leaf-b:/etc/frr
        - ./scripts:/scripts:ro
      exec:
        - sh /scripts/vxlan.sh 10.10.17.2 10.10.17.1

    host-a:
      kind: linux
      image: alpine:latest
      exec:
        - ip addr add 192.168.100.10/24 dev eth1
        - ip link set eth1 mtu 1400

    host-b:
      kind: linux
      image: alpine:latest
      exec:
        - ip addr add 192.168.100.20/24 dev eth1
        - ip link set eth1 mtu 1400

  links:

    - endpoints:
        - leaf-a:eth1
        - leaf-b:eth1

    - endpoints:
        - host-a:eth1
        - leaf-a:eth2

    - endpoints:
        - host-b:eth1
        - leaf-b:eth2
