# server ==lan1, lan2== r1 (BIRD) --uplink-- r2 (FRR)
name: b3
topology:
  defaults: { kind: linux }
  nodes:
    r1:
      image: chaos/bird
      binds: ['r1.conf:/etc/bird/bird.conf:ro']
      exec:
        - ip address add 10.0.1.1/24 dev eth1
        - ip address add 10.0.2.1/24 dev eth2
        - ip address add 10.0.3.1/24 dev eth3
    r2:
      image: chaos/frr
      binds: [daemons:/etc/frr/daemons:ro, 'r2.conf:/etc/frr/frr.conf:ro']
      exec:
        - ip address add 10.0.1.2/24 dev eth1
    server:
      image: chaos/linux
  links:
    - endpoints: [r1:eth1, r2:eth1]
      vars: { chaos: { name: uplink } }
    - endpoints: [r1:eth2, server:eth1]
      vars: { chaos: { name: lan1 } }
    - endpoints: [r1:eth3, server:eth2]
      vars: { chaos: { name: lan2 } }
