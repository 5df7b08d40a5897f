services:
  db:
    image: acme/witness:1
    command: [boot; serve]
    healthcheck: { test: exit 1, interval: 1s, retries: 2 }
  app:
    image: acme/witness:1
    command: [boot; serve]
    depends_on:
      db: { condition: service_healthy }
