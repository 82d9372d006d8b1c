# Right: as in Compose, only this file is read. The terminal names compose.prod.yaml.
services:
  web:
    build: .
    ports: ["8080:8080"]
    environment: &local
      DATABASE_URL: postgres://shop:local-only@db/shop
    depends_on: { migrate: { condition: service_completed_successfully } }
  migrate:
    build: .
    command: [node, migrate.js]
    environment: *local
    depends_on: [db]
  db:
    image: postgres:18
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: local-only }
