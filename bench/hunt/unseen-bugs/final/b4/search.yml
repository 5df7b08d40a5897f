name: b4-search
about: Two Redis servers and a Sentinel. Is one of the servers a master?
lab: lab.clab.yml

observe:
  copies: { replication: { nodes: [r1, r2] } }

ready:
  within: 90s
  hold: 12s
  that:
    - copies.in-sync

timeline:
  - { id: slow, at: 1s, for: 10s, impair: { link: west, delay: 5ms } }

recovery: 60s

expect:
  - name: the servers do not follow each other
    always: copies.role["r1"] != replica or copies.role["r2"] != replica
    during: while no fault is active + 15s
