# The common features of Compose in one small project.
services:
  db:
    image: acme/server:1
    container_name: shop-database
    hostname: primary
    command: --name "two words" ${GREETING}
    environment:
      REPLACED: compose
      # db becomes healthy only after web has started, so `service_started` must not wait for the health check.
      THEN: network; names app; files /data /run/app; write /data/log /run/app/log /dev/shm/log;
        files /dev/shm/log; await /shared/web; sleep 1; touch /shared/db /data/up
    networks:
      back: { ipv4_address: 10.5.0.100, aliases: [store] }
    volumes: [shared:/shared]
  migrate:
    image: acme/witness:1
    command: ['boot; files /shared/db; sleep 1; echo migrated >/shared/schema']
    network_mode: none
    volumes: [shared:/shared]
    depends_on:
      db: { condition: service_healthy }
  app:
    image: acme/server:1
    entrypoint: [entry, own-entrypoint]
    user: '1000:50'
    group_add: ['60']
    working_dir: /new/directory
    env_file: app.env
    environment:
      THEN: network; files /shared /config /missing /run/secrets /motd; write /config/app.conf /shared/app
    healthcheck: { disable: true }
    ulimits:
      nofile: { soft: 1000, hard: 2000 }
    networks: [default, back]
    links: [db:sql]
    ports: ['8080:7000']
    volumes: [shared:/shared:ro, ./config:/config, ./missing:/missing]
    secrets: [token]
    configs: [motd]
    depends_on:
      migrate: { condition: service_completed_successfully }
  web:
    image: acme/witness:1
    command: ['boot; process; network; chmod 777 /shared; touch /shared/web; serve']
    tty: true
    cap_add: [NET_ADMIN]
    cap_drop: [MKNOD]
    deploy: { replicas: 2 }
    volumes: [shared:/shared, ./config:/config]
    depends_on: [db]
  flaky:
    image: acme/witness:1
    command: ['boot; count_start; exit 3']
    network_mode: none
    restart: on-failure:2
    profiles: [extras]
  debug:
    image: acme/witness:1
    command: [boot]
    profiles: [debug]
networks:
  back:
    driver_opts: { com.docker.network.driver.mtu: '1400' }
    ipam: { config: [{ subnet: 10.5.0.0/24 }] }
volumes:
  shared:
secrets:
  token: { file: config/app.conf }
configs:
  motd: { content: 'hello ${GREETING}' }
