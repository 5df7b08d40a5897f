x-witness: &witness
  image: acme/witness:1
  command: ['boot; network; serve']
services:
  both:
    <<: *witness
    hostname: middle
    domainname: example.test
    networks:
      left: { aliases: [left-alias, pool] }
      right: { aliases: [right-alias, Mixed.Case] }
    ports: ['8001:7000', '127.0.0.1:8002:7000', '8003-8004:7000-7001']
  west:
    <<: *witness
    container_name: west_box
    networks:
      left: { aliases: [pool], ipv4_address: 10.1.0.100 }
    extra_hosts: ['legacy:10.9.9.200', 'both:10.1.0.201']
    dns_search: [example.test]
    dns_opt: ['attempts:1']
  east:
    <<: *witness
    hostname: east.example.test
    mac_address: 02:00:00:00:00:77
    command: ['boot; network; try mac cat /sys/class/net/eth0/address; serve']
    # Compose 2.26 applies `mac_address` only if the network has settings, but before Docker 25 only if it has none.
    networks:
      right:
        priority: 1 # needs Docker 25
    links: ['both:linked']
  twin:
    <<: *witness
    networks: [left, right, six]
  hidden:
    <<: *witness
    networks: [inside]
    ports: ['8005:7000']
  modern:
    <<: *witness
    networks:
      six: { ipv6_address: 'fd00:6::100' }
      inside:
  copy:
    <<: *witness
    scale: 3
    networks:
      default: { aliases: [copies] }
  alone:
    <<: *witness
    network_mode: none
networks:
  default:
    ipam: { config: [{ subnet: 10.8.0.0/24 }] }
  left:
    ipam: { config: [{ subnet: 10.1.0.0/24, gateway: 10.1.0.254 }] }
  right:
    name: custom
    ipam: { config: [{ subnet: 10.2.0.0/16, ip_range: 10.2.7.0/24, gateway: 10.2.0.1 }] }
  inside:
    internal: true
    ipam: { config: [{ subnet: 10.3.0.0/24 }] }
  six:
    enable_ipv6: true
    ipam: { config: [{ subnet: 10.6.0.0/24 }, { subnet: 'fd00:6::/64' }] }
