# One keepalived router with two links. VRRP runs on eth1, and the instance also tracks eth2.
name: keepalived-two-interfaces
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    r1:
      image: ${IMAGE:=campaign/keepalived}
      cmd: sh -c 'ip address add 10.0.1.1/24 dev eth1 && exec keepalived -n -l -D -G'
      binds: [keepalived.conf:/etc/keepalived/keepalived.conf:ro]
    lan: {}
    uplink: {}
  links:
    - endpoints: [r1:eth1, lan:eth1]
    - endpoints: [r1:eth2, uplink:eth1]
