x-job: &job
  image: acme/witness:1
  network_mode: none
services:
  never: { <<: *job, command: [boot; count_start; exit 1] }
  limited: { <<: *job, restart: 'on-failure:3', command: [boot; count_start; exit 1] }
  until-success: { <<: *job, restart: on-failure, command: ['boot; count_start; [ $$STARTS = 3 ]'] }
  always:
    { <<: *job, restart: always, command: ['boot; count_start; [ $$STARTS = 3 ] || exit 0; serve'] }
  unless-stopped:
    {
      <<: *job,
      restart: unless-stopped,
      command: ['boot; count_start; [ $$STARTS = 2 ] || exit 1; serve'],
    }
  by-deploy:
    <<: *job
    deploy: { restart_policy: { condition: on-failure, max_attempts: 1 } }
    command: [boot; count_start; exit 1]
  # A container ends with its first process.
  daemonizes: { <<: *job, command: ['boot; (sleep 3; fact survived yes) & exit 0'] }
  # The first process of a container gets only the signals for which it has a handler.
  signals-itself: { <<: *job, command: ['boot; kill -TERM $$$$; fact survived yes'] }
  stubborn:
    { <<: *job, environment: { SIGNALS: '' }, stop_grace_period: 1s, command: [boot; serve] }
  interrupted: { <<: *job, stop_signal: SIGINT, command: [boot; serve] }
  optional:
    <<: *job
    command: [boot; serve]
    depends_on:
      never: { condition: service_completed_successfully, required: false }
  server:
    image: acme/witness:1
    restart: always
    cap_add: [NET_ADMIN]
    command:
      - boot; count_start; network; files /dev/shm; fact servers $$(pidof httpd | wc -w); write /dev/shm/trace /etc/hosts;
        ip route add 10.77.0.0/24 dev eth0; serve
    networks:
      default: { ipv4_address: 10.7.0.100 }
    ports: ['8000:7000']
  finished:
    image: acme/witness:1
    command: [boot]
    networks:
      default: { ipv4_address: 10.7.0.101 }
  peer:
    image: acme/witness:1
    command: [boot; network; serve]
networks:
  default:
    ipam: { config: [{ subnet: 10.7.0.0/24 }] }
