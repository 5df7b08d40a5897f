failing: [never, limited, until-success, unless-stopped, by-deploy]
steps:
  - { in: peer, run: 'names finished; reach 10.7.0.101:7000' }
  - &look { in: peer, run: 'names server; reach 10.7.0.100:7000' }
  - { fault: kill, on: server, during: [*look, &published { in: host, reach: [127.0.0.1/8000] }] }
  - *look
  - { fault: node-stop, on: server, during: [*look, *published] }
  - *look
  - { fault: pause, on: server, during: [*look, *published] }
  - { fault: crash, on: server }
  - *look
  - { fault: restart, on: server }
  - *look
  - *published
  - { fault: restart, on: stubborn }
  - { fault: restart, on: interrupted }
  - { fault: crash, on: optional }
evidence:
  - 'limited#4: starts'
  - 'always#3: starts'
  - 'server#5: starts'
  - 'server#4: stop-signal = TERM'
  - 'interrupted#1: stop-signal = INT'
  - 'stubborn#2: hostname'
  - 'in peer: name.server = unknown'
  - 'in peer: reach.10.7.0.100:7000 = no answer'
