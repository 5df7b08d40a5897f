name: frr-bgp-connect-loop
about: bgpd on r2 is down for 3 s. How often does r1 try to connect?
lab: lab.clab.yml
observe:
  tcp:
    values:
      nodes: r1
      run: [nstat, -asz, TcpAttemptFails]
      signals: { failed: { match: 'TcpAttemptFails +(\d+)', type: count } }
  session:
    values:
      nodes: r1
      run: [vtysh, -c, show bgp neighbors]
      poll: 5s
      signals: { up: { matches: BGP state = Established } }
ready: { that: [session.r1.up] }
timeline:
  - { id: down, at: 1s, for: 3s, kill: { node: r2, process: bgpd } }
recovery: 1s
settled: true
expect:
  # RFC 4271, section 8.2.2: a failed attempt is repeated when the ConnectRetryTimer expires.
  - { name: r1 waits between its attempts, that: tcp.r1.failed < 20, at: run.end }
