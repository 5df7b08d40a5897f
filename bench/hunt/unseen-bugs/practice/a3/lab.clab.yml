# r1 (BIRD) ==west1, west2== r2 (FRR) --east-- r3 (BIRD)
name: a3
topology:
  defaults: { kind: linux }
  nodes:
    r1:
      image: chaos/bird
      binds: ['r1.conf:/etc/bird/bird.conf:ro']
      exec:
        - ip address add 10.0.1.1/24 dev eth1
        - ip address add 10.0.3.1/24 dev eth2
    r2:
      image: chaos/frr
      binds: [daemons:/etc/frr/daemons:ro, 'r2${CONF:=.conf}:/etc/frr/frr.conf:ro']
      exec:
        - ip address add 10.0.1.2/24 dev eth1
        - ip address add 10.0.3.2/24 dev eth2
        - ip address add 10.0.2.2/24 dev eth3
    r3:
      image: chaos/bird
      binds: ['r3.conf:/etc/bird/bird.conf:ro']
      exec:
        - ip address add 10.0.2.3/24 dev eth1
  links:
    - endpoints: [r1:eth1, r2:eth1]
      vars: { chaos: { name: west1 } }
    - endpoints: [r1:eth2, r2:eth2]
      vars: { chaos: { name: west2 } }
    - endpoints: [r2:eth3, r3:eth1]
      vars: { chaos: { name: east } }
