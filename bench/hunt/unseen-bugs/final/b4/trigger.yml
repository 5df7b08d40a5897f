name: b4-trigger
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
  - { id: full, at: 1s, for: 12s, disk-full: { node: r2, path: /var/lib/redis } }
  - { id: cut, at: 2s, for: 8s, black-hole: { link: west } }
  - { id: crash, at: 40s, for: 1s, kill: { node: r2, service: redis } }

recovery: 60s

expect:
  - name: the servers do not follow each other
    always: copies.role["r1"] != replica or copies.role["r2"] != replica
    during: while no fault is active + 15s
