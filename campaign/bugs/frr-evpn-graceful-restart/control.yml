name: frr-evpn-graceful-restart-control
about: bgpd crashes, and crashes again 2 s after its EVPN routes are back. Does the router MAC entry return?
lab: ../../evpn/lab.clab.yml
observe:
  overlay:
    values:
      nodes: leaf2
      run: [bridge, fdb, show]
      signals: { router-macs: { count: dev vni5000 dst } }
ready: { within: 2m, hold: 5s, that: [overlay.leaf2.router-macs == 1] }
timeline:
  - id: crashes
    at: 1s
    exec:
      node: leaf2
      argv:
        - sh
        - -c
        - |
          (
            kill -9 $$(cat /run/frr/bgpd.pid); sleep 1
            until bridge fdb show dev vni5000 | grep -q dst; do sleep 0.05; done
            sleep 2; kill -9 $$(cat /run/frr/bgpd.pid)
          ) >/dev/null 2>&1 &
      undo: []
recovery: 70s
