# Two switches joined by two links, with a host and a router on each. This is the smallest lab in which every link fault
# has an effect. The links are slow, because a loop of fast links would keep the machine permanently busy.
#
#   h1 -- sw-a ==(dci, spare)== sw-b -- h2      sw-a is the root, sw-b blocks its end of spare
#   r1 ----'                      '---- r2      each router is master of one virtual address
name: switched

topology:
  defaults: { kind: linux }
  groups:
    switches:
      image: chaos/bridge
      env: { STP: on, HELLO_TIME: 1, MAX_AGE: 6, FORWARD_DELAY: 2 }
    hosts: { image: chaos/linux }
    routers:
      image: chaos/firewall
      binds:
        - daemons:/etc/frr/daemons:ro
        - __clabNodeName__.frr.conf:/etc/frr/frr.conf:ro
        - __clabNodeName__.keepalived.conf:/etc/keepalived/keepalived.conf:ro
        - speak.bash:/usr/local/bin/speak:ro

  nodes:
    sw-a: { group: switches, env: { BRIDGE_PRIORITY: 4096 } }
    sw-b: { group: switches, env: { BRIDGE_PRIORITY: 8192, PORT_COST_eth2: 100 } }
    unused: { image: chaos/bridge } # gives sw-b a spare port for `move`
    r1:
      group: routers
      exec:
        [
          ip address add 10.0.0.1/24 dev eth1,
          ip address add 10.0.1.1/24 dev eth1,
          ip address add 10.0.2.1/24 dev eth1,
          ip -6 address add fd00::1/64 dev eth1,
        ]
    r2:
      group: routers
      exec:
        [
          ip address add 10.0.0.2/24 dev eth1,
          ip address add 10.0.1.2/24 dev eth1,
          ip address add 10.0.2.2/24 dev eth1,
          ip -6 address add fd00::2/64 dev eth1,
        ]
    h1:
      group: hosts
      exec: [ip address add 10.0.0.11/24 dev eth1, ip -6 address add fd00::11/64 dev eth1 nodad]
    h2:
      group: hosts
      exec:
        - ip address add 10.0.0.12/24 dev eth1
        - ip -6 address add fd00::12/64 dev eth1 nodad
        - iperf3 --server --daemon
        - dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --user=root --pid-file= --address=/www.lab/10.0.0.80

  links:
    - endpoints: [sw-a:eth1, sw-b:eth1]
      mtu: 1500
      vars: { chaos: { name: dci, rate: 10mbit } }
    - endpoints: [sw-a:eth2, sw-b:eth2]
      mtu: 1500
      vars: { chaos: { name: spare, rate: '${SLOW_RATE:-100kbit}', limit: 10 } }
    - endpoints: [h1:eth1, sw-a:eth3]
      mtu: 1500
      vars: { chaos: { name: to-h1, rate: '${SLOW_RATE:-5mbit}' } }
    - endpoints: [h2:eth1, sw-b:eth3]
      mtu: 1500
      vars: { chaos: { name: to-h2, rate: '${SLOW_RATE:-5mbit}' } }
    - endpoints: [r1:eth1, sw-a:eth4]
      mtu: 1500
      vars: { chaos: { name: to-r1, rate: 10mbit } }
    - endpoints: [r2:eth1, sw-b:eth4]
      mtu: 1500
      vars: { chaos: { name: to-r2, rate: 10mbit } }
    - endpoints: [unused:eth1, sw-b:eth5]
      mtu: 1500
      vars: { chaos: { name: to-unused, rate: '${SLOW_RATE:-5mbit}' } }
