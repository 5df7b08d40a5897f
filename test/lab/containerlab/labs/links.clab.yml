# Every type of link end that is not a veth between two nodes.
name: links
topology:
  defaults:
    kind: linux
    image: linux
  nodes:
    a:
      exec:
        - ip address add 10.1.0.1/24 dev eth1
        - ip address add 10.2.0.1/24 dev eth2
        - ip address add 10.3.0.1/24 dev eth3
        - ip address add 10.4.0.1/24 dev eth4
        - ip address add 10.5.0.1/24 dev eth5
    b:
      exec:
        - ip address add 10.1.0.2/24 dev eth1
        - ip address add 10.2.0.2/24 dev eth2
        - ip address add 10.3.0.2/24 dev eth3
        - ip address add 10.4.0.2/24 dev eth4
    isolated:
      exec:
        - ip address add 10.5.0.3/24 dev eth1
        - ip address add 10.3.0.3/24 dev eth2
    lan: { kind: bridge }
    ovs: { kind: ovs-bridge }
  links:
    - endpoints: ['a:eth1', 'lan:port1']
    - endpoints: ['b:eth1', 'lan:port2']
    - endpoints: ['a:eth2', 'ovs:port1']
    - endpoints: ['b:eth2', 'ovs:port2']
    - endpoints: ['a:eth3', 'macvlan:eth0']
    - type: macvlan
      endpoint: { node: b, interface: eth3 }
      host-interface: eth0
      mode: bridge
      vars: { chaos: { name: office } }
    - endpoints: ['a:eth4', 'mgmt-net:veth1']
    - endpoints: ['b:eth4', 'mgmt-net:veth2']
    - type: dummy
      endpoint: { node: a, interface: eth5 }
    - endpoints: ['isolated:eth1', 'host:veth3']
    - type: macvlan
      endpoint: { node: isolated, interface: eth2 }
      host-interface: eth0
      mode: private
    - type: vxlan
      endpoint: { node: isolated, interface: eth3 }
      remote: 192.0.2.1
      vni: 100
