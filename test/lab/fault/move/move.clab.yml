# Two switches. vm has an IPv4 address, and an 802.1ad interface that routes IPv6, with its own MAC address.
#
#   near -- sw-a ==(dci)== sw-b -- far
#   vm -----'                '---- spare
name: move

topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    sw-a: { image: chaos/bridge }
    sw-b: { image: chaos/bridge }
    spare: { image: chaos/bridge }
    vm:
      exec:
        - ip address add 10.0.0.12/24 dev eth1
        - ip link add link eth1 name eth1.7 address 02:00:00:00:00:07 up type vlan protocol 802.1ad id 7
        - ip address add fd00::12/64 dev eth1.7 nodad
        - sysctl net/ipv6/conf/eth1.7/forwarding=1
        - iperf3 --server --daemon
    near: { exec: [ip address add 10.0.0.1/24 dev eth1] }
    far: { exec: [ip address add 10.0.0.2/24 dev eth1] }

  links:
    - endpoints: [sw-a:eth1, sw-b:eth1]
      vars: { chaos: { name: dci } }
    - endpoints:
        - { node: vm, interface: eth1, mac: '02:00:00:00:00:12' }
        - { node: sw-a, interface: eth2 }
      type: veth
    - endpoints: [near:eth1, sw-a:eth3]
    - endpoints: [far:eth1, sw-b:eth2]
    - endpoints: [sw-b:eth3, spare:eth1]
