name: unseen
lab: unseen.clab.yml
observe:
  state: { conntrack: { pair: [fw1, fw2] } }
  l2: { arp: { mac: '02:00:00:00:00:01' } }
  v2: { ospf: {} }
  v3: { ospf: { version: 3 } }
probes:
  allowed:
    {
      tcp:
        {
          from: client,
          to: server,
          source: 192.0.2.1,
          address: 192.0.2.2,
          port: 80,
          session: true,
          send: hi,
          expect: hi,
        },
    }
  dropped:
    {
      tcp:
        {
          from: client,
          to: server,
          source: 192.0.2.1,
          address: 192.0.2.2,
          port: 81,
          session: true,
          send: hi,
          expect: hi,
        },
    }
ready: { hold: 1s, that: [allowed.ok, dropped.ok] }
timeline:
  - id: takeover
    at: 1s
    for: 5s
    faults: [carrier-loss: { link: client~fw1 }, carrier-loss: { link: server~fw1 }]
  - id: move
    at: 1s
    act:
      as: hidden
      argv:
        [
          sh,
          -c,
          'ip link set eth1 address 02:00:00:00:00:01 && ip address add 10.0.3.1/24 dev eth1 && arping -qUc1 -I eth1 10.0.3.1; true',
        ]
recovery: 1s
# Without state synchronization, the sessions do not survive the failback.
settled: ['state.sessions["fw2"] > 0']
