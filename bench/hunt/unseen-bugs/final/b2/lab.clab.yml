# server --lan-- r1 (BIRD) --west (area 1)-- r2 (FRR) --east-- r3 (BIRD) --core-- r4 (BIRD)
name: b2
topology:
  defaults: { kind: linux }
  nodes:
    r1:
      image: chaos/bird
      binds: ['r1${CONF:=.conf}:/etc/bird/bird.conf:ro']
      exec:
        - ip address add 10.0.1.1/24 dev eth1
        - ip address add 10.9.0.1/24 dev eth2
    r2:
      image: chaos/frr
      binds: [daemons:/etc/frr/daemons:ro, 'r2${CONF:=.conf}:/etc/frr/frr.conf:ro']
      exec:
        - ip address add 10.0.1.2/24 dev eth1
        - ip address add 10.0.2.2/24 dev eth2
    r3:
      image: chaos/bird
      binds: ['r3.conf:/etc/bird/bird.conf:ro']
      exec:
        - ip address add 10.0.2.3/24 dev eth1
        - ip address add 10.0.3.3/24 dev eth2
    r4:
      image: chaos/bird
      binds: ['r4.conf:/etc/bird/bird.conf:ro']
      exec:
        - ip address add 10.0.3.4/24 dev eth1
    server:
      image: chaos/linux
  links:
    - endpoints: [r1:eth1, r2:eth1]
      vars: { chaos: { name: west } }
    - endpoints: [r2:eth2, r3:eth1]
      vars: { chaos: { name: east } }
    - endpoints: [r3:eth2, r4:eth1]
      vars: { chaos: { name: core } }
    - endpoints: [r1:eth2, server:eth1]
      vars: { chaos: { name: lan } }
