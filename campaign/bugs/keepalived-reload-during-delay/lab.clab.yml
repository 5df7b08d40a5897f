# One keepalived router. It delays its reaction when eth1 comes up.
name: keepalived-up-delay
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    r1:
      image: campaign/keepalived
      cmd: sh -c 'ip address add 10.0.1.1/24 dev eth1 && exec keepalived -n -l -D -G'
      binds: [keepalived.conf:/etc/keepalived/keepalived.conf:ro]
    lan: {}
  links:
    - endpoints: [r1:eth1, lan:eth1]
