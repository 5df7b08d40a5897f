# Two hosts. One of them has each kind of state that a restart could lose.
name: pair
topology:
  defaults:
    kind: linux
    image: linux
  nodes:
    a:
      memory: 96MB
      cmd: sleep 4242
      binds:
        - pair.txt:/etc/pair.txt
      sysctls:
        net.ipv4.conf.default.forwarding: 1
        net.ipv4.tcp_fin_timeout: 7
      exec:
        - ip address add 10.0.0.1/24 dev eth1
        - ip address add 10.0.1.1/24 dev eth2
        - ip link add name spare type dummy
        - sh -c 'echo up >/srv/state'
    b:
      exec:
        - ip address add 10.0.0.2/24 dev eth1
        - ip address add 10.0.1.2/24 dev eth2
  links:
    - type: veth
      endpoints:
        - { node: a, interface: eth1, mac: '02:00:00:00:00:0a' }
        - { node: b, interface: eth1 }
      mtu: 1400
      vars: { chaos: { name: first } }
    - endpoints: ['a:eth2', 'b:eth2']
      vars: { chaos: { name: second } }
