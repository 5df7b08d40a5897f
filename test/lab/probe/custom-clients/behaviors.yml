name: custom-behaviors
about: custom ledger clients that behave and misbehave in many ways
lab: behaviors.clab.yml
probes:
  restarted:
    ledger:
      {
        store: { run: [python3, -S, /client.py, plain], final-read: shared },
        from: rebooted,
        to: 127.0.0.1,
        rate: 2/s,
        settle: 1s,
      }
  queue:
    ledger:
      store: { run: [python3, -S, /client.py, queue], final-read: drain }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  unsure-queue:
    ledger:
      store: { run: [python3, -S, /client.py, unsure-queue], final-read: drain }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  late:
    ledger:
      store: { run: [python3, -S, /client.py, late], final-read: shared }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  rejects:
    ledger:
      store: { run: [python3, -S, /client.py, rejects], final-read: shared }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  hangs:
    ledger:
      store: { run: [python3, -S, /client.py, hangs], final-read: shared }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  dies:
    ledger:
      store: { run: [python3, -S, /client.py, dies], final-read: shared }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  invents:
    ledger:
      store: { run: [python3, -S, /client.py, invents], final-read: shared }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  garbage:
    ledger:
      store: { run: [sh, -c, 'echo Connecting...; sleep 99'] }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  silent:
    ledger:
      store: { run: [sh, -c, 'echo waiting >&2; sleep 999'] }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  missing:
    ledger:
      store: { run: [/missing] }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  long-line:
    ledger:
      store: { run: [cat, /dev/zero] }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  blank-lines:
    ledger:
      store: { run: ['yes', ' '] }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  noisy:
    ledger:
      store: { run: [sh, -c, 'cat /dev/zero >&2'] }
      from: c
      to: c
      rate: 2/s
      timeout: 900ms
      settle: 1s
  not-applied:
    ledger:
      store:
        {
          append: 'case $$CHAOS_VALUE in c-1) exit 7;; c-2) exit 1;; c-3) sleep 9;; c-4) sleep 9 & ;; esac; echo $$CHAOS_VALUE >>/tmp/f',
          read: [cat, /tmp/f],
          not-applied: [7],
        }
      from: c
      to: c
      rate: 1/s
      timeout: 900ms
      settle: 1s
  typo:
    ledger:
      store: { append: 'ehco | cat', read: 'true' }
      from: c
      to: c
      rate: 1/s
      timeout: 900ms
      settle: 1s
  flood:
    ledger:
      store: { append: 'true', read: [cat, /dev/zero] }
      from: c
      to: c
      rate: 1/s
      timeout: 900ms
      settle: 1s
ready: { that: [restarted.ok] }
timeline:
  - { id: reboot, at: 1s, for: 1s, node-stop: { node: rebooted } }
  - { id: pause, at: 3s, for: 3s, node-pause: { node: rebooted } }
  - { id: kill, at: 6500ms, for: 500ms, kill: { node: rebooted, process: python3 } }
recovery: 1s
expect:
  - { name: restarted, that: restarted.lost == 0, at: run.end }
  - { name: queue, that: queue.lost == 0, at: run.end }
  - { name: unsure-queue, that: unsure-queue.lost == 0, at: run.end }
  - { name: late, that: late.lost == 0, at: run.end }
  - { name: rejects, that: rejects.lost == 0, at: run.end }
  - { name: hangs, that: hangs.lost == 0, at: run.end }
  - { name: dies, that: dies.lost == 0, at: run.end }
  - { name: invents, that: invents.lost == 0, at: run.end }
  - { name: garbage, that: garbage.lost == 0, at: run.end }
  - { name: silent, that: silent.lost == 0, at: run.end }
  - { name: missing, that: missing.lost == 0, at: run.end }
  - { name: long-line, that: long-line.lost == 0, at: run.end }
  - { name: blank-lines, that: blank-lines.lost == 0, at: run.end }
  - { name: noisy, that: noisy.lost == 0, at: run.end }
  - { name: not-applied, that: not-applied.lost == 0, at: run.end }
  - { name: typo, that: typo.lost == 0, at: run.end }
  - { name: flood, that: flood.lost == 0, at: run.end }
