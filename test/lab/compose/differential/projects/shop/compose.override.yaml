services:
  app:
    environment: [OVERRIDE=yes, UNSET]
