# FRR 8.4 and FRR 10.3 run every protocol between them, with short timers.
name: one-link
topology:
  defaults:
    kind: linux
    binds: ['daemons:/etc/frr/daemons', '__clabNodeName__.conf:/etc/frr/frr.conf']
  nodes:
    r1: { image: 'frrouting/frr:8.4', exec: [ip addr add 10.9.1.1/32 dev lo] }
    r2: { image: 'frrouting/frr:10.3', exec: [ip addr add 10.9.1.2/32 dev lo] }
  links:
    - endpoints: ['r1:eth1', 'r2:eth1']
