# Right: no volume at /app/app/views/uploads. It has templates, which each new image must replace.
services:
  web:
    build: .
    ports: ["8080:8080"]
    volumes: [".:/app"]
