name: keepalived-track-src-ip
about: The source address of an instance with track_src_ip is removed. Does the instance release its virtual address?
lab: lab.clab.yml
observe:
  gw: { address: { address: 10.0.1.254, nodes: [r1] } }
ready: { that: [gw.r1.holds] }
timeline:
  - id: removed
    at: 1s
    for: 8s
    exec:
      {
        node: r1,
        argv: [ip, address, del, 10.0.1.1/24, dev, eth1],
        undo: [ip, address, add, 10.0.1.1/24, dev, eth1],
      }
recovery: 6s
expect:
  - {
      name: the router is not master without its source address,
      never: gw.r1.holds,
      during: removed.start + 2s .. removed.start + 7s,
    }
