# A shop: a web program with its worker, behind nginx, with a database, a cache and a migration.
x-app: &app
  build:
    context: .
    target: production
    args:
      NODE_VERSION: 24
  env_file: .env.app
  restart: unless-stopped

services:
  proxy:
    image: nginx:1.29-alpine
    ports:
      - "${HTTP_PORT:-8080}:80"
    volumes:
      - ./nginx/default.conf:/etc/nginx/conf.d/default.conf:ro
      - media:/srv/media:ro
    depends_on: [web]

  web:
    <<: *app
    command: npm run start -- --title "The shop"
    environment:
      DATABASE_URL: postgres://shop:${DB_PASSWORD}@db:5432/shop
      REDIS_URL: redis://cache:6379/0
      SESSION_SECRET: change-me
      STRIPE_API_KEY: ${STRIPE_API_KEY}
      VERSION: 1.50
      CACHE: True
      DEBUG: no
    volumes:
      - .:/app
      - media:/srv/media
    healthcheck:
      test: ["CMD", "curl", "-f", "http://localhost:3000/healthz"]
      interval: 10s
    depends_on:
      db: { condition: service_healthy }
      migrate: { condition: service_completed_successfully }

  worker:
    <<: *app
    command: ["npm", "run", "worker"]
    environment:
      DATABASE_URL: postgres://shop:${DB_PASSWORD}@db:5432/shop
    depends_on: [db, cache]
    deploy:
      replicas: 2
      resources:
        limits: { cpus: "0.50", memory: 512M }

  migrate:
    <<: *app
    command: npm run migrate
    restart: "no"
    environment: ["DATABASE_URL=postgres://shop:${DB_PASSWORD}@db:5432/shop"]
    depends_on: [db]

  db:
    image: postgres:18
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    volumes:
      - data:/var/lib/postgresql
      - ./initdb:/docker-entrypoint-initdb.d
    ports: ["127.0.0.1:5432:5432"]
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -U shop"]

  cache:
    image: redis:8
    command: redis-server --maxmemory 200mb --save ""

  mail:
    image: axllent/mailpit:v1.27
    profiles: [debug]
    ports: ["8025:8025"]

volumes:
  data:
  media:
