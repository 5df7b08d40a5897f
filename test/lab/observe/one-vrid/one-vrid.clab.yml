# Six virtual routers share one VRID: on two LANs, in VLANs, in QinQ, and in both address families.
name: one-vrid
topology:
  groups:
    fw:
      kind: linux
      image: chaos/keepalived
      binds: ['__clabNodeName__.conf:/etc/keepalived/keepalived.conf']
      exec:
        - ip link add link eth1 name eth1.10 type vlan id 10
        - ip link add link eth1 name eth1.20 type vlan id 20
        - ip link add link eth2 name eth2.100 type vlan id 100 protocol 802.1ad
        - ip link add link eth2.100 name inner type vlan id 10
        - sh -c 'for i in eth1.10 eth1.20 eth2.100 inner; do ip link set $i up; done'
  nodes:
    fw1:
      group: fw
      exec:
        - ip addr add 10.0.0.2/24 dev eth1
        - ip addr add 2001:db8::2/64 dev eth1
        - ip addr add 192.0.2.2/24 dev eth2
        - ip addr add 10.0.10.2/24 dev eth1.10
        - ip addr add 10.0.10.2/24 dev eth1.20
        - ip addr add 10.0.30.2/24 dev inner
    fw2:
      group: fw
      exec:
        - ip addr add 10.0.0.3/24 dev eth1
        - ip addr add 2001:db8::3/64 dev eth1
        - ip addr add 192.0.2.3/24 dev eth2
        - ip addr add 10.0.10.3/24 dev eth1.10
        - ip addr add 10.0.10.3/24 dev eth1.20
        - ip addr add 10.0.30.3/24 dev inner
    inside: { kind: bridge }
    outside: { kind: bridge }
  links:
    - endpoints: ['fw1:eth1', 'inside:eth1']
    - endpoints: ['fw2:eth1', 'inside:eth2']
    - endpoints: ['fw1:eth2', 'outside:eth1']
    - endpoints: ['fw2:eth2', 'outside:eth2']
