# Two QEMU guests between two hosts. Unlike most VM kinds, these two do not need KVM, and cisco_iol has aliases.
name: vms
topology:
  defaults: { kind: linux, image: chaos/linux, image-pull-policy: Never }
  nodes:
    vm1: { kind: openwrt, image: 'qemu-switch:1', env: { VM_ID: '1' }, binds: [/opt/vm:/vm:ro] }
    vm2: { kind: cisco_iol, image: 'qemu-switch:1', env: { VM_ID: '2' }, binds: [/opt/vm:/vm:ro] }
    box: { kind: juniper_crpd, image: 'crpd:stand-in', cmd: sleep infinity }
    h1:
      cmd: sleep infinity
      exec: [ip address add 10.0.0.11/24 dev eth1, ip address add 10.0.1.11/24 dev eth2]
    h2:
      cmd: sleep infinity
      exec: [ip address add 10.0.0.12/24 dev eth1, ip address add 10.0.1.12/24 dev eth2]
    # Only the running container shows that this node has a VM's datapath.
    hidden:
      cmd: sleep infinity
      exec:
        - ip tuntap add tap1 mode tap
        - tc qdisc add dev tap1 clsact
        - tc filter add dev tap1 ingress matchall action mirred egress redirect dev port-1
  links:
    - endpoints: ['h1:eth1', 'vm1:eth1']
    - endpoints: ['vm1:eth2', 'vm2:Ethernet0/1']
    - endpoints: ['vm2:Ethernet0/2', 'h2:eth1']
    - endpoints: ['h1:eth2', 'box:eth1']
    - endpoints: ['box:eth2', 'h2:eth2']
    - endpoints: ['box:uplink/1', 'h1:eth3']
    - endpoints: ['h2:eth3', 'hidden:port/1']
