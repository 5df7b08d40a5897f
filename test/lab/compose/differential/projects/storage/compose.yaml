x-witness: &witness
  image: acme/witness:1
  network_mode: none
services:
  first:
    <<: *witness
    environment: { NAME: first }
    command:
      - boot; files /data /srv /empty /tree /single /scratch /tmp /run /dev/shm /layer; mounts /scratch /dev/shm;
        write /data/log /tree/log /tree/inner/log /single /scratch/log /tmp/log /run/log /dev/shm/log /layer; serve
    volumes:
      - data:/data
      - { type: volume, source: uncopied, target: /srv, volume: { nocopy: true } }
      - empty:/empty
      - ./tree:/tree
      - ./other:/tree/inner
      - ./other/file:/single
    tmpfs: [/scratch]
    shm_size: 8m
  second:
    <<: *witness
    environment: { NAME: second }
    command: [boot; serve]
    volumes:
      [data:/elsewhere, './tree:/tree:ro', ./tree/sub:/sub, ./other:/other, ./not/there:/created]
  borrower:
    <<: *witness
    command: [boot; mounts /sized; serve]
    volumes: [{ type: tmpfs, target: /sized, tmpfs: { size: 1m } }]
    volumes_from: ['first:ro']
  anonymous:
    image: acme/server:1
    network_mode: none
    healthcheck: { disable: true }
    environment: { THEN: files /data /run/app; write /data/log /run/app/log /srv/log }
    volumes: [/run/app]
    scale: 2
  frozen:
    <<: *witness
    read_only: true
    command:
      - boot; files /run/secrets /etc/app.conf /plain; write /file /tmp/file /run/file /dev/shm/file /data/file /etc/hosts
        /run/secrets/token /plain; serve
    volumes: [/data]
    secrets: [token, { source: token, target: renamed }]
    configs: [plain, { source: plain, target: /etc/app.conf }]
  inline:
    <<: *witness
    command:
      [boot; files /run/secrets /inline /etc/owned; write /inline /run/secrets/variable; serve]
    secrets: [variable]
    configs: [inline, { source: inline, target: /etc/owned, uid: '7', gid: '50', mode: 0440 }]
volumes:
  data:
  uncopied:
  empty:
secrets:
  token: { file: tree/top }
  variable: { environment: SECRET }
configs:
  plain: { file: tree/sub/file }
  inline: { content: "one\ntwo ${SECRET}\n" }
