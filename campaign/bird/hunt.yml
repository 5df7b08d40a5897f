name: bird-ospf
about: OSPFv2 and OSPFv3 with an NSSA. Do all kernel routes return after the faults?
lab: lab.clab.yml

observe:
  fib:
    {
      routes:
        {
          prefixes:
            [10.1.0.1/32, 10.4.0.1/32, 10.255.0.1/32, 10.255.0.4/32, 'fd01::1/128', 'fd04::1/128'],
        },
    }
  state: { inventory: {} }

ready: { within: 3m, hold: 60s, that: [fib.complete] }
# RFC 2328 and RFC 5340: the routes depend only on the topology.
settled: [fib.complete, state.restored]

timeline:
  - { id: reload, at: 1s, kill: { node: r2, service: cmd, signal: HUP, restart: false } }

recovery: 150s

hunt:
  except-kinds:
    [disk-full, disk-slow, memory-pressure, cpu-pressure, storm, duplicate-ip, mac-flapping]
  longest-fault: 2m
  longest-schedule: 20m
