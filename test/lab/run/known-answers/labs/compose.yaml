# All services are down while the shared file /tmp/down exists.
x-checked: &checked
  image: acme/box:1
  command: [sleep, '1000']
  volumes: [state:/tmp]

services:
  app:
    image: acme/app:1
    volumes: [state:/tmp, ./server.py:/server.py]
  every700:
    <<: *checked
    healthcheck: { test: &test [CMD, test, '!', -e, /tmp/down], interval: 700ms }
  every5000:
    <<: *checked
    healthcheck: { test: *test, interval: 5s }
  waiting:
    <<: *checked
    healthcheck: { test: 'while [ -e /tmp/down ]; do sleep 0.05; done', interval: 500ms }

volumes:
  state:
