name: reboot
lab: reboot.clab.yml
probes:
  ping: { icmp: { from: client, to: 10.0.1.2, rate: 2/s } }
ready: { that: [ping.ok] }
timeline:
  - id: before
    at: 1s
    act: &state
      as: server
      argv:
        - sh
        - -c
        - ip link show lo; ip link show uplink; ip addrlabel | sort; cd /proc/sys/net/ipv4; grep '' ip_default_ttl ip_forward conf/*/arp_ignore; ip rule; ip mptcp endpoint; ipcs -q; ls /dev/mqueue; ethtool -k uplink | md5sum; cat /sys/class/net/uplink/gro_flush_timeout; echo $$(($$(cat /sys/class/net/uplink/statistics/tx_packets) < 100))
  - id: tune
    at: 2s
    act:
      as: server
      argv:
        - sh
        - -ec
        - |
          ping -qfc 100 10.0.1.1
          ethtool -K uplink tx off gro on
          echo 5000 >/sys/class/net/uplink/gro_flush_timeout
          sysctl -w net.ipv4.ip_default_ttl=9 net.ipv4.conf.default.arp_ignore=1
          ip link set uplink mtu 1280 address 02:00:00:00:00:77 arp off promisc on txqueuelen 7 alias tuned
          ip link set lo mtu 2000
          ip rule add from 10.9.9.9 prohibit
          ip mptcp endpoint add 10.0.1.2 signal
          ipcmk -Q
          touch /dev/mqueue/jobs
  - { id: stop, at: 3s, for: 1s, node-stop: { node: server } }
  - id: slow
    at: 2900ms
    for: 4s
    faults:
      - impair: { link: client~server, toward: server, rate: 1mbit, delay: 10ms }
      - impair: { link: client~server, delay: 20ms, match: icmp }
  - { id: slow-ping, at: 6s, act: { as: client, argv: [ping, -c1, -s1208, 10.0.1.2] } }
  - { id: after, at: 7s, act: *state }
  - { id: delete, at: 8s, act: { as: server, argv: [ip, link, delete, uplink] } }
  - { id: stop-again, at: 9s, for: 1s, node-stop: { node: server } }
recovery: 2s
