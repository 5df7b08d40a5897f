# EVPN multihoming. host1 has an LACP bond to leaf1 and leaf2. leaf3 also carries the routes between them.
#
#           +-- leaf1 --+
#   host1 --+           +-- leaf3 -- host2
#           +-- leaf2 --+
name: evpn-multihoming
topology:
  defaults: { kind: linux }
  groups:
    routers:
      image: campaign/frr
      labels: { role: router }
      # The interfaces exist before FRR starts, as on a real switch.
      cmd: tini -s -- bash -c 'until [ -e /run/leaf-ready ]; do sleep 1; done; source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$watchfrr_options $$(daemon_list)'
      binds:
        [
          ../daemons:/etc/frr/daemons:ro,
          ../cli.sh:/cli.sh:ro,
          __clabNodeName__.conf:/etc/frr/frr.conf:ro,
          leaf.sh:/leaf.sh:ro,
        ]
  nodes:
    leaf1: { group: routers, exec: [sh /leaf.sh 1] }
    leaf2: { group: routers, exec: [sh /leaf.sh 2] }
    leaf3: { group: routers, exec: [sh /leaf.sh 3] }
    host1:
      image: chaos/linux
      exec:
        - ip link add bond0 address 02:00:00:00:00:01 type bond mode 802.3ad miimon 1000
        - sh -c 'for i in eth1 eth2; do ip link set $$i down; ip link set $$i master bond0; done'
        - ip link set bond0 up
        - ip address add 10.0.10.1/24 dev bond0
    host2:
      image: chaos/linux
      exec: [ip link set eth1 address 02:00:00:00:00:02, ip address add 10.0.10.2/24 dev eth1]
  links:
    - endpoints: [leaf1:eth1, leaf3:eth1]
    - endpoints: [leaf2:eth1, leaf3:eth3]
    - endpoints: [leaf1:eth2, host1:eth1]
    - endpoints: [leaf2:eth2, host1:eth2]
    - endpoints: [leaf3:eth2, host2:eth1]
