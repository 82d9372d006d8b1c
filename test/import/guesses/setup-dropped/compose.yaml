# Right: setup is a job before api.
services:
  setup:
    image: busybox:1.37
    command: sh -c "mkdir -p /spool/in /spool/done && echo 2 > /spool/layout"
    volumes: ["spool:/spool"]
  api:
    build: .
    ports: ["8080:8080"]
    volumes: ["spool:/spool"]
    depends_on: { setup: { condition: service_completed_successfully } }
volumes: { spool: {} }
