# TODO: unlike in Docker, proxy cannot connect to the internet;
#   add to each that needs to: outbound: [{ subnet: 0.0.0.0/0, port: 443, reason: it calls other sites }]
config:
  quorum:images: { builds: { web: { context: ".", args: { NODE_VERSION: "24" }, target: production } } }
  quorum:services:
    proxy:
      image: nginx:1.29-alpine
      servicePort: 80
      expose: { port: 8080 }
      config: { /etc/nginx/conf.d/default.conf: { file: nginx/default.conf } }
      volumes: { media: { mountPath: /srv/media, storageGiB: 10, readOnly: true } }
      calls: [web]
    # TODO: what the app writes to /app is lost with its pod, unlike in Compose;
    #   for uploads or SQLite, add: volumes: { data: { mountPath: DIRECTORY, storageGiB: 10 } }
    # TODO: unlike in Docker, /srv/media starts without the image's files;
    #   if it has any there: npx quorum fill
    # TODO: the value of SESSION_SECRET is committed, so it is no secret;
    #   replace a placeholder with: npx quorum secret set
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
        env:
          SESSION_SECRET: { secure: unset }
          STRIPE_API_KEY: { secure: unset }
          DB_PASSWORD: { secure: unset }
        files: { /app/.env: { secure: unset } }
      volumes: { media: { mountPath: /srv/media, persistentVolumeClaim: { claimName: proxy-media } } }
      after: [db]
      resources: { requests: { memory: 128Mi }, limits: { memory: 4Gi } }
      calls: [proxy, db, cache]
      outbound:
        - { subnet: 0.0.0.0/0, port: 80, reason: as in Docker }
        - { subnet: 0.0.0.0/0, port: 443, reason: as in Docker }
    # TODO: the files that it writes are lost with its pod, at each release;
    #   for uploads or SQLite, add: volumes: { data: { mountPath: DIRECTORY, storageGiB: 10 } }
    worker:
      image: web
      replicas: 2
      args: [npm, run, worker]
      env: { LOG_LEVEL: info, DATABASE_URL: postgres://shop:$(DB_PASSWORD)@db:5432/shop }
      secrets: { env: { DB_PASSWORD: { secure: unset } } }
      after: [db, cache]
      resources: { requests: { cpu: 100m, memory: 128Mi }, limits: { cpu: 500m, memory: 512Mi } }
      calls: [proxy, web, db, cache]
      outbound:
        - { subnet: 0.0.0.0/0, port: 80, reason: as in Docker }
        - { subnet: 0.0.0.0/0, port: 443, reason: as in Docker }
    # TODO: unlike in Compose, the files of /docker-entrypoint-initdb.d are read-only;
    #   if the app writes there: use a volume instead
    db:
      image: postgres:18
      env: { POSTGRES_USER: shop }
      secrets: { env: { POSTGRES_PASSWORD: { secure: unset } } }
      config: { /docker-entrypoint-initdb.d/1.sql: { file: initdb/1.sql } }
      volumes:
        data: { mountPath: /var/lib/postgresql, storageGiB: 10 }
        shm: { mountPath: /dev/shm, emptyDir: { medium: Memory } }
    cache: { image: redis:8, args: [redis-server, --maxmemory, 200mb, --save, ""] }
  quorum:jobs:
    migrate:
      image: web
      args: [npm, run, migrate]
      env: { HOME: /tmp, LOG_LEVEL: info, DATABASE_URL: postgres://shop:$(DB_PASSWORD)@db:5432/shop }
      secrets: { env: { DB_PASSWORD: { secure: unset } } }
      writable: [/]
      before: [web]
      resources: { requests: { memory: 128Mi }, limits: { memory: 4Gi } }
      calls: [db, cache]
      outbound:
        - { subnet: 0.0.0.0/0, port: 80, reason: as in Docker }
        - { subnet: 0.0.0.0/0, port: 443, reason: as in Docker }
  quorum:security: { envFileVariables: { POSTGRES_PASSWORD: DB_PASSWORD } }
