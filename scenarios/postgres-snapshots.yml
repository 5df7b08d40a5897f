name: postgres-snapshots
about: >
  Site B has no replica of the PostgreSQL database at site A. It only fetches a snapshot over the WAN link at a fixed interval.
  Site A fails, and an operator restores the newest complete snapshot. How much data is lost (RPO), and how long is the outage (RTO)?
tags: [cluster]

lab:
  file: ../labs/postgres-snapshots/postgres-snapshots.clab.yml
  env: { INTERVAL: $interval in s, RATE: $rate in mbit, SIZE: $size in B }

params:
  interval:
    default: 5m
    min: 10s
    max: 1h
    multiple-of: 1s
    about: 'time from the start of one snapshot to the start of the next'
  rate: { default: 1mbit, min: 100kbit, max: 1gbit, about: 'bandwidth of the WAN link' }
  size:
    default: 10MB
    min: 100kB
    max: 100MB
    about: 'size of a snapshot, without the records of the users'
  decision:
    default: 1m
    min: 1s
    max: 1h
    about: 'time from the failure until the operator starts the restore'
  earliest:
    default: 0%
    min: 0%
    about: 'earliest failure after t = 0, as a part of the interval'
  latest: { default: 100%, min: 0%, about: 'latest failure, in the same way' }

observe:
  snapshots:
    values:
      nodes: pg-b
      log: { file: /var/log/snapshots.log, program: postgres }
      poll: 2s
      signals:
        size: { match: 'snapshot of (\d+) bytes complete', type: size }
        transfer: { match: 'complete after (\d+) ms', type: duration, unit: ms, better: lower }
        incomplete: { match: 'ignoring (\d+) bytes', type: size, missing: 0 }
        restored: { matches: '^restored' }
        restore:
          match: 'restored in (\d+) ms'
          type: duration
          unit: ms
          missing: 0
          better: lower
        age: { match: 'was (\d+) ms old', type: duration, unit: ms, missing: 0, better: lower }
probes:
  # At the end, the ledger reads through the proxy, so it sees the same database as the users.
  orders: { ledger: { store: postgres, from: users, to: proxy, rate: 1/s, timeout: 900ms } }

# The lab is ready when the first snapshot has arrived with the expected size. In simulated time, t = 0 is 5 to 65 s later.
ready: { within: 3h, hold: 1s, that: [orders.ok, snapshots.pg-b.size > $size * 90%] }

timeline:
  - id: disaster
    at: uniform($earliest * $interval, $latest * $interval)
    for: $decision + 1m
    node-stop: { node: pg-a }
  # The warp clock only estimates the time of the restore. Use --clock real to measure it.
  - id: restore
    at: disaster.start + $decision
    act: { as: pg-b, argv: [sh, /restore.sh], within: 50s }
  - { id: switch, after: restore, act: { as: proxy, argv: [sh, /switch.sh] } }

recovery: 5s

measure:
  lost: { value: orders.lost, at: run.end }
  lost-span: { value: orders.lost-span, at: run.end }
  outage: { max: 'orders.outage["users"]' }
  transfer: { max: snapshots.pg-b.transfer }
  incomplete: { value: snapshots.pg-b.incomplete, at: run.end }
  restore: { value: snapshots.pg-b.restore, at: run.end }
  acknowledged: { value: orders.acked, at: run.end }

answer:
  - when: lost == 0
    say: None of {acknowledged} acknowledged writes was lost, and the longest outage was {outage}
  - when: incomplete > 0B
    say: >
      Site A failed during a transfer, so site B restored the snapshot before it. This lost {lost} acknowledged writes from a
      period of {lost-span}. Users could not write for {outage}, including the wait for the operator
  - >
    Site B restored the newest snapshot, which lost {lost} acknowledged writes from a period of {lost-span}. Users could not write
    for {outage}, including the wait for the operator

expect:
  - name: no acknowledged write is lost
    that: orders.lost == 0
    at: run.end
    known: the writes after the newest complete snapshot exist only at site A
  # Compares two independent measurements: the ledger's records, and the timestamp of the snapshot.
  - name: the lost period starts at the restored snapshot
    that: >
      not snapshots.pg-b.restored or
      (orders.lost-span <= snapshots.pg-b.age - $decision and orders.lost-span > snapshots.pg-b.age - $decision - 5s)
    at: run.end
  # A cycle lasts one interval, or one transfer if that is longer. The 5 s allow for transfers of different lengths.
  - name: at most one cycle and one transfer are lost
    that: >
      orders.lost-span <= $interval + snapshots.pg-b.transfer + 5s or orders.lost-span <= 2 * snapshots.pg-b.transfer + 5s
    at: run.end
  - name: users can write at site B while site A is still down
    always: orders.answered
    budget: { longest: $decision + 55s }

sweep: { interval: [5m, 50m] }
