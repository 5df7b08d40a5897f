# r1 and r2 have two links, each with a BGP session. r1 prefers the link on its eth2. The link to server has nothing to do with BGP.
name: bgp-pair-and-server
topology:
  defaults: { kind: linux }
  groups:
    routers:
      image: campaign/frr
      env: { IPV: '${IPV:=4}' }
      # Keeps the neighbor of the chosen IP version.
      cmd: tini -s -- bash -c 'sed -n "s/^v$$IPV//; /^v/!p" /node.conf >/etc/frr/frr.conf; source /usr/lib/frr/frrcommon.sh; all_start; vtysh -b; sleep infinity'
      binds: [daemons:/etc/frr/daemons:ro, __clabNodeName__.conf:/node.conf:ro]
  nodes:
    r1: { group: routers }
    r2: { group: routers }
    server: { image: chaos/linux }
  links:
    - endpoints: [r1:eth1, server:eth1]
    - endpoints: [r1:eth2, r2:eth2]
    - endpoints: [r1:eth3, r2:eth3]
