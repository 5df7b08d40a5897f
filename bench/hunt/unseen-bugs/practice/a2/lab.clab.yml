# r1 (priority 150) --west-- sw --east-- r2 (priority 100). The MAC addresses fix the link-local addresses.
name: a2
topology:
  defaults: { kind: linux }
  nodes:
    r1:
      image: chaos/keepalived
      binds: ['r1.conf:/etc/keepalived/keepalived.conf:ro']
      sysctls:
        net.ipv6.ip_nonlocal_bind: ${NONLOCAL_BIND:=0}
        net.ipv6.conf.default.accept_dad: 0
    r2:
      image: chaos/keepalived
      binds: ['r2.conf:/etc/keepalived/keepalived.conf:ro']
      sysctls:
        net.ipv6.ip_nonlocal_bind: ${NONLOCAL_BIND:=0}
        net.ipv6.conf.default.accept_dad: 0
    sw:
      image: chaos/bridge
  links:
    - type: veth
      endpoints:
        - { node: r1, interface: eth1, mac: '02:00:00:00:00:01' }
        - { node: sw, interface: eth1 }
      vars: { chaos: { name: west } }
    - type: veth
      endpoints:
        - { node: r2, interface: eth1, mac: '02:00:00:00:00:02' }
        - { node: sw, interface: eth2 }
      vars: { chaos: { name: east } }
