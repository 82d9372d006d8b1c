# Right: both health checks become probes. A library serves /readyz, and the management port is set in code.
services:
  api:
    build: .
    ports: ["8080:8080"]
    healthcheck: { test: [CMD, curl, -f, "http://localhost:8080/readyz"] }
  admin:
    build: .
    ports: ["8081:8080"]
    healthcheck: { test: [CMD, curl, -f, "http://localhost:9464/status"] }
