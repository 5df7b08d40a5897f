name: custom-redis
about: a built-in client, a client program and two commands write to a Redis master that loses its last writes in a failover
lab: redis.clab.yml
observe:
  copies: { replication: { nodes: [old, new], poll: 500ms } }
probes:
  built-in:
    ledger: { store: redis, from: users, to: [old, new], rate: 6/s, registers: 1, settle: 3s }
  program:
    ledger:
      {
        store: { run: [python3, /client.py] },
        from: users,
        to: [old, new],
        rate: 6/s,
        registers: 1,
        settle: 3s,
      }
  commands:
    ledger:
      store:
        append: redis-cli -e -h $$CHAOS_ADDRESS rpush commands $$CHAOS_VALUE
        read: redis-cli -e -h $$CHAOS_ADDRESS lrange commands 0 -1
      from: users
      to: [old, new]
      rate: 2/s
      settle: 3s
ready: { within: 30s, hold: 1s, that: [copies.in-sync, built-in.ok, program.ok, commands.ok] }
timeline:
  - { id: lossy, at: 1s, for: 2s, impair: { link: old~new, loss: 60% } }
  - { id: cut, at: 3s, for: 2s, black-hole: { link: old~new } }
  - { id: promote, at: 4800ms, act: { as: new, argv: [redis-cli, replicaof, 'no', one] } }
  - { id: demote, at: 5100ms, act: { as: old, argv: [redis-cli, replicaof, 10.0.3.2, '6379'] } }
recovery: 3s
measure:
  built-in: { value: built-in.lost, at: run.end }
  program: { value: program.lost, at: run.end }
  commands: { value: commands.lost, at: run.end }
expect:
  - {
      name: no duplicates,
      that: built-in.duplicated + program.duplicated + commands.duplicated == 0,
      at: run.end,
    }
