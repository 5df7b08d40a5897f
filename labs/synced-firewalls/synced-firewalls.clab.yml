# A firewall pair across two sites. csync2 synchronizes the policy in both directions.
#
#   admin-a            admin-b       change rules through the virtual address 10.0.0.1
#      |                  |
#     sw-a ==== dci ==== sw-b         one broadcast domain
#      |                  |
#     fw-a               fw-b         keepalived (fw-a is preferred), nftables, csync2, and a small management API
name: synced-firewalls

topology:
  defaults:
    kind: linux
    config: { vars: { chaos: { addresses: auto } } }
  groups:
    firewalls:
      image: chaos/keepalived
      config: { vars: { chaos: { addresses: auto, packages: [csync2, python3-nftables] } } }
      env:
        # one-file keeps all rules in one file. file-per-rule gives each rule its own file.
        LAYOUT: ${LAYOUT:=one-file}
        # csync2's method for resolving conflicts.
        AUTO: ${AUTO:=younger}
      binds:
        - config/keepalived.conf:/etc/keepalived.conf.in:ro
        - config/nftables.conf:/etc/policy.nft:ro
        - config/csync2.cfg:/etc/csync2.cfg.in:ro
        - config/start.sh:/start.sh:ro
        - config/manager.py:/manager.py:ro
      cmd: sh /start.sh

  nodes:
    admin-a: { image: chaos/linux, labels: { site: a, role: client } }
    admin-b: { image: chaos/linux, labels: { site: b, role: client } }
    sw-a: { kind: bridge, labels: { site: a } }
    sw-b: { kind: bridge, labels: { site: b } }
    fw-a:
      group: firewalls
      labels: { site: a, role: firewall }
      env: { PRIORITY: 150 }
    fw-b:
      group: firewalls
      labels: { site: b, role: firewall }
      env: { PRIORITY: 100 }

  links:
    - endpoints: [sw-a:p1, sw-b:p1]
      vars: { chaos: { name: dci } }
    - { endpoints: [fw-a:eth1, sw-a:p2], ipv4: [10.0.0.2/24] }
    - { endpoints: [fw-b:eth1, sw-b:p2], ipv4: [10.0.0.3/24] }
    - { endpoints: [admin-a:eth1, sw-a:p3], ipv4: [10.0.0.11/24] }
    - { endpoints: [admin-b:eth1, sw-b:p3], ipv4: [10.0.0.12/24] }
