# Right: the service is called db, which main.go connects to.
services:
  api:
    build: .
    ports: ["8080:8080"]
    depends_on: [db]
  db:
    image: postgres:18
    container_name: postgres
    environment: { POSTGRES_HOST_AUTH_METHOD: trust }
