# One keepalived router with a unicast peer. With CASE=control, the instance has no unicast_src_ip.
name: keepalived-track-src-ip
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    r1:
      image: campaign/keepalived
      cmd: sh -c 'ip address add 10.0.1.1/24 dev eth1 && exec keepalived -n -l -D -G --config-id ${CASE:=trigger}'
      binds: [keepalived.conf:/etc/keepalived/keepalived.conf:ro]
    peer: { exec: [ip address add 10.0.1.2/24 dev eth1] }
  links:
    - endpoints: [r1:eth1, peer:eth1]
