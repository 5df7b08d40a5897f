# The smallest lab for route and DNS faults: a client and a name server, each behind a BGP router.
#
#   client -- r1 -- r2 -- ns
name: routing

topology:
  defaults: { kind: linux }
  groups:
    routers:
      image: chaos/frr
      binds:
        - daemons:/etc/frr/daemons:ro
        - __clabNodeName__.frr.conf:/etc/frr/frr.conf:ro
    hosts: { image: chaos/linux }

  nodes:
    client:
      group: hosts
      exec:
        - ip address add 10.0.1.10/24 dev eth1
        - ip route add default via 10.0.1.1
        # Every two seconds, one command syncs to disk and another allocates 32 MB.
        - sh -c 'while sleep 2; do dd if=/dev/zero of=/tmp/synced bs=1 count=1 conv=fsync 2>/tmp/sync; dd if=/dev/null of=/dev/null bs=32M count=1 2>/tmp/memory; done </dev/null >/dev/null 2>&1 &'
    r1:
      group: routers
      exec: [ip address add 10.0.12.1/30 dev eth1, ip address add 10.0.1.1/24 dev eth2]
    r2:
      group: routers
      exec: [ip address add 10.0.12.2/30 dev eth1, ip address add 10.0.2.1/24 dev eth2]
    ns:
      group: hosts
      exec:
        - ip address add 10.0.2.53/24 dev eth1
        - ip route add default via 10.0.2.1
        - dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --user=root --pid-file= --local-ttl=30 --address=/www.lab/10.0.2.80 --address=/mail.lab/10.0.2.25

  links:
    - endpoints: [r1:eth1, r2:eth1]
      vars: { chaos: { name: core } }
    - endpoints: [client:eth1, r1:eth2]
    - endpoints: [ns:eth1, r2:eth2]
