# left and right share an 802.3ad bond. server and switch share an active-backup bond. plain has no bond.
name: bonds

topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    left:
      exec:
        - &lacp sh -ec 'ip link add bond0 type bond mode 802.3ad lacp_rate fast miimon 100; for m in eth1 eth2; do ip link set $m down; ip link set $m master bond0; done; ip link set bond0 up'
    right:
      exec: [*lacp]
    server:
      exec:
        - &backup sh -ec 'ip link add bond0 type bond mode active-backup miimon 100 updelay 1000; for m in eth1 eth2; do ip link set $m down; ip link set $m master bond0; done; ip link set bond0 up type bond primary eth1'
    switch:
      exec: [*backup]
    plain: {}
  links:
    - endpoints: [left:eth1, right:eth1]
    - endpoints: [left:eth2, right:eth2]
    - endpoints: [server:eth1, switch:eth1]
    - endpoints: [server:eth2, switch:eth2]
    - endpoints: [left:eth3, plain:eth1]
