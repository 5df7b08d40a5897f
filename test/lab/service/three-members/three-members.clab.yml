# Three corosync members. Their node IDs start at 10, so that they differ in decimal and hexadecimal.
# Node c detects a lost token later than the others.
name: three-members
topology:
  defaults: { kind: linux }
  groups:
    members:
      { image: chaos/corosync, binds: ['__clabNodeName__.conf:/etc/corosync/corosync.conf:ro'] }
  nodes:
    a: { group: members, exec: [ip address add 10.57.0.1/24 dev eth1] }
    b: { group: members, exec: [ip address add 10.57.0.2/24 dev eth1] }
    c: { group: members, exec: [ip address add 10.57.0.3/24 dev eth1] }
    sw: { image: chaos/bridge }
  links:
    - endpoints: [a:eth1, sw:eth1]
    - endpoints: [b:eth1, sw:eth2]
    - endpoints: [c:eth1, sw:eth3]
