# Right: no volume at /app/data, so that a changed tax-rates.json is deployed; no append in the build.
services:
  api:
    build: .
    ports: ["8080:8080"]
    volumes: [".:/app"]
