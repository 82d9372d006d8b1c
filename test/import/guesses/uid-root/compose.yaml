# Right: api runs as 1000, as in Docker.
services:
  api:
    build: { context: ., args: { USER_UID: "${USER_UID}" } }
    env_file: .env
    ports: ["8080:8080"]
    cap_drop: [ALL]
