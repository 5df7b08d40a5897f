services:
  job:
    image: acme/witness:1
    command: [boot; sleep 1; fact fails now; exit 1]
  app:
    image: acme/witness:1
    command: [boot; serve]
    depends_on:
      job: { condition: service_completed_successfully }
