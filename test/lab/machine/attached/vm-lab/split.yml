# The guests' consoles are the independent evidence for the faults and for the observers that read frames. The times
# allow for two emulated guests on a busy machine.
name: split
lab: { attach: vms }

observe:
  gw: { vrrp: { group: 51 } }
  tree: { stp: {} }
  core: { ospf: {} }
  load: { traffic: { links: ['vm2:Ethernet0/1'] } }
  guest:
    values:
      nodes: [vm1, vm2]
      run: [cli, ip address show br0]
      poll: 10s
      signals:
        master: { matches: 'inet 10\.0\.0\.100/' }

probes:
  ping: { icmp: { from: h1, to: h2, address: 10.0.0.12, rate: 10/s, timeout: 8s } }

ready:
  within: 90s
  hold: 3s
  that:
    [
      ping.ok,
      gw.claimants == 1,
      tree.roots == 1,
      tree.root == vm1,
      guest.vm1.master,
      not guest.vm2.master,
    ]

timeline:
  - { id: slow, at: 1s, for: 8s, impair: { link: 'vm2:Ethernet0/1', toward: vm1, delay: 3s } }
  - { id: down, at: 45s, for: 8s, admin-down: { end: 'box:uplink/1' } }
  # A vendor's system changes things like these by itself.
  - {
      id: churn,
      at: 45s,
      for: 8s,
      exec:
        {
          node: box,
          argv: [sh, -c, 'touch /etc/state; ip link add d0 type dummy; nft add table inet acl'],
          undo: [],
        },
    }
  - { id: cut, at: 14s, for: 30s, black-hole: { link: vm1~vm2, toward: 'vm2:Ethernet0/1' } }

recovery:
  {
    until: [ping.ok, gw.claimants == 1, tree.roots == 1, not guest.vm2.master],
    hold: 2s,
    at-most: 60s,
  }

expect:
  - {
      name: the delay acts on a VM's frames,
      eventually: ping.rtt >= 3s,
      of: slow.start,
      within: 7s,
    }
  - {
      name: forwarded advertisements do not count,
      always: 'not gw.advertising["vm2"]',
      during: slow,
    }
  - { name: frames between VMs are counted, always: load.rate > 5/s, during: slow }
  - { name: the cut stops the ping, eventually: not ping.ok, of: cut.start, within: 3s }
  - {
      name: both guests become master,
      eventually: guest.vm1.master and guest.vm2.master,
      of: cut.start,
      within: 28s,
    }
  - { name: both guests advertise, eventually: gw.claimants == 2, of: cut.start, within: 15s }
  - { name: the tree splits, eventually: tree.roots == 2, of: cut.start, within: 15s }
  - {
      name: hellos stop,
      eventually: 'core.hello-gap["vm2","vm1"] > 5s',
      of: cut.start,
      within: 15s,
    }
  - { name: the other direction works, always: 'core.hello-gap["vm1","vm2"] < 5s', during: cut }
