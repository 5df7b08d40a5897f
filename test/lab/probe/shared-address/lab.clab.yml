# All nodes have 10.0.0.1. Only `left` and `right` also have an address of their own.
name: shared-address
topology:
  defaults: { kind: linux, image: linux }
  nodes:
    left:
      exec: [ip address add 10.0.0.1/24 dev eth1, ip address add 10.0.1.1/24 dev eth1]
    right:
      exec: [ip address add 10.0.0.1/24 dev eth1, ip address add 10.0.1.2/24 dev eth1]
    twin:
      exec: [ip address add 10.0.0.1/24 dev eth1]
  links:
    - endpoints: [left:eth1, right:eth1]
    - endpoints: [left:eth2, twin:eth1]
