# Right: two services, as in Compose.
services:
  worker: &worker
    image: registry.example.com/billing/worker:3.1
    environment: { QUEUE: default }
  worker-mail:
    <<: *worker
    environment: { QUEUE: mail }
