# Right: the image is that of the Dockerfile. postcodes.db is a committed lookup table, which each release updates.
services:
  api:
    build: .
    ports: ["8080:8080"]
    volumes: [".:/app"]
