steps:
  - in: west
    run:
      names both middle middle.example.test names-both-1 left-alias right-alias pool both.names_left both.custom both.left
      east west west_box names-west-1 WEST_BOX twin. legacy localhost host.docker.internal; reverse twin west_box
  - in: east
    run: names both linked right-alias left-alias mixed.case Mixed.Case both.custom west east east.example.test pool; reverse both
  - in: twin
    run: names both pool left-alias right-alias linked both.custom east.example.test east.custom modern twin; reverse both modern
  - in: twin
    run: dns a both modern nothing copy; dns aaaa both modern nothing; dns mx both; dns srv both; dns txt both
  - {
      in: copy-2,
      run: 'names copy copies names-copy-3 copy-3 copy.names_default tasks.copy both; reverse names-copy-1',
    }
  - in: west
    run: reach middle:7000 middle:7001 10.1.0.254:8001 10.1.0.254:8002 10.1.0.254:7000 10.1.0.202:7000 127.0.0.1:7000
  - { in: east, run: 'reach both:7000 10.1.0.100:7000 10.2.0.1:8001 10.1.0.254:8001' }
  - { in: copy-1, run: 'reach 10.8.0.1:8001 10.1.0.100:7000' }
  - { in: hidden, run: 'names modern both; reach modern:7000 10.1.0.100:7000' }
  - { in: twin, run: 'reach modern:7000 fd00:6::100:7000' }
  - { in: alone, run: 'names both; reach 10.1.0.100:7000 127.0.0.1:7000' }
  - in: host
    reach:
      [
        127.0.0.1/8001,
        127.0.0.1/8002,
        127.0.0.1/8003,
        127.0.0.1/8004,
        127.0.0.1/8005,
        localhost/8001,
      ]
  - { in: host, reach: [10.1.0.254/8001, 10.1.0.254/8002, 10.1.0.100/7000] }
  - { fault: kill, on: copy-3, during: [{ in: copy-1, run: names copy copies names-copy-3 }] }
  - { in: copy-1, run: names copy }
evidence:
  - 'in west: name.pool = .* \| '
  - 'in west: name.right-alias = unknown'
  - 'in east: name.linked = 10.2.7.'
  - 'in twin: dns.aaaa.modern = fd00:6::100'
  - 'in east: reach.10.1.0.100:7000 = no answer'
  - 'in host: reach.127.0.0.1/8003 = middle sees'
