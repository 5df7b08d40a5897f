# A router with every kind of static configuration that a fault could lose. It runs BIRD, because zebra rewrites and deletes
# next-hop objects that it did not create.
name: healing
topology:
  defaults: { kind: linux }
  nodes:
    router:
      image: chaos/bird
      binds:
        - router.bird.conf:/etc/bird/bird.conf:ro
        - router.sh:/usr/local/bin/configure:ro
        - state.sh:/usr/local/bin/state:ro
      exec: [sh -e /usr/local/bin/configure]
    peer:
      image: chaos/frr
      binds: ['peer.frr.conf:/etc/frr/frr.conf', 'state.sh:/usr/local/bin/state:ro']
      exec:
        - ip address add 10.0.0.2/24 dev eth1
        - ip address add 10.200.0.1/24 dev lo
        - ip address add 10.201.0.1/24 dev lo
    sw: { image: chaos/bridge }
    new-sw: { image: chaos/bridge }
    spare: { image: chaos/bridge }
  links:
    - endpoints: [router:eth1, peer:eth1]
      vars: { chaos: { name: trunk, rate: 10mbit } }
    - endpoints: [router:eth2, peer:eth2]
      vars: { chaos: { name: bonded, rate: 10mbit } }
    - endpoints: [router:eth3, sw:eth1]
      vars: { chaos: { name: bridged, rate: 10mbit } }
    - endpoints: [new-sw:eth1, spare:eth1]
