config:
  quorum:images: { builds: { web: { context: ".", args: { NODE_VERSION: "24" }, target: production } } }
  quorum:services:
    proxy:
      image: nginx:1.29-alpine
      servicePort: 80
      expose: { port: 8080 }
      config: { /etc/nginx/conf.d/default.conf: { file: nginx/default.conf } }
      volumes: { media: { mountPath: /srv/media, storageGiB: 10, accessMode: ReadWriteMany, readOnly: true } }
      calls: [web]
    web:
      image: web
      port: 3000
      probes: /healthz
      args: [npm, run, start, --, --title, The shop]
      env:
        LOG_LEVEL: info
        DATABASE_URL: postgres://shop:$(DB_PASSWORD)@db:5432/shop
        REDIS_URL: redis://cache:6379/0
        VERSION: "1.5"
        CACHE: "true"
        DEBUG: "no"
      secrets:
        env: { STRIPE_API_KEY: { secure: unset } }
        generated: { SESSION_SECRET: web/session-secret, DB_PASSWORD: db/password }
      volumes: { media: { mountPath: /srv/media, persistentVolumeClaim: { claimName: proxy-media } } }
      after: [db, cache]
      resources: { memoryMiB: 128, memoryLimitMiB: 4096 }
      calls: [proxy, db, cache]
      outbound:
        - { subnet: 0.0.0.0/0, port: 80, reason: as in Docker }
        - { subnet: 0.0.0.0/0, port: 443, reason: as in Docker }
    worker:
      image: web
      replicas: 2
      args: [npm, run, worker]
      env: { LOG_LEVEL: info, DATABASE_URL: postgres://shop:$(DB_PASSWORD)@db:5432/shop }
      secrets: { generated: { DB_PASSWORD: db/password } }
      after: [db, cache]
      resources: { cpuLimitMillis: 500, memoryMiB: 128, memoryLimitMiB: 512 }
      calls: [proxy, web, db, cache]
      outbound:
        - { subnet: 0.0.0.0/0, port: 80, reason: as in Docker }
        - { subnet: 0.0.0.0/0, port: 443, reason: as in Docker }
    db:
      image: postgres:18
      env: { POSTGRES_USER: shop }
      secrets: { generated: { POSTGRES_PASSWORD: db/password } }
      config: { /docker-entrypoint-initdb.d/1.sql: { file: initdb/1.sql } }
      volumes: { data: { mountPath: /var/lib/postgresql, storageGiB: 10 } }
    cache: { image: redis:8, args: [redis-server, --maxmemory, 200mb, --save, ""] }
  quorum:jobs:
    migrate:
      image: web
      args: [npm, run, migrate]
      env: { HOME: /tmp, LOG_LEVEL: info, DATABASE_URL: postgres://shop:$(DB_PASSWORD)@db:5432/shop }
      secrets: { generated: { DB_PASSWORD: db/password } }
      writable: [/]
      before: [web]
      resources: { memoryLimitMiB: 4096, memoryMiB: 128 }
      calls: [db, cache]
      outbound:
        - { subnet: 0.0.0.0/0, port: 80, reason: as in Docker }
        - { subnet: 0.0.0.0/0, port: 443, reason: as in Docker }
  quorum:security: { generatedSecrets: { db: {}, web: { keys: [session-secret] } } }
