# One keepalived router. Its VRRP interface, vlan10, does not exist at the start.
name: keepalived-vmac-name
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    r1:
      image: campaign/keepalived
      cmd: keepalived -n -l -D -G
      binds: [keepalived.conf:/etc/keepalived/keepalived.conf:ro, vlan.sh:/vlan.sh:ro]
    lan: {}
  links:
    - endpoints: [r1:eth1, lan:eth1]
