# Small Compose files, each with the expected output of `new --from`.
#   images    configurations by image, in OCI format; all others come from public-images.tsv. passwd: lines of /etc/passwd
#   stack     is in the stack file, below quorum:; null: is absent; a string between slashes is a regular expression
#   says      is in the output of `new` or a comment of the stack file; secrets: is in the secrets file
#   render    is in the rendered object of that kind and name

root-unknown: # a public image that starts as root runs as in Docker
  compose: { services: { notes: { image: example/notes:1, ports: ["8080:8080"] } } }
  images: { "example/notes:1": {} }
  stack: { services: { notes: { user: root, podSecurity: baseline } } }
  says: /it starts as root/

user-by-name: # its UID is in the image's own /etc/passwd
  compose: { services: { api: { image: example/api:1 }, web: { image: example/web:1, depends_on: [api] } } }
  images:
    "example/api:1":
      { User: app, ExposedPorts: { 8080/tcp: {}, 9090/tcp: {} }, passwd: "app:x:1234:1234::/app:/bin/sh" }
    "example/web:1": { User: "1000:0" }
  stack:
    {
      services: { api: { user: "1234", port: 8080, ports: { tcp-9090: 9090 } }, web: { user: "1000:0", calls: [api] } },
    }

root-to-other-user: # the table knows which user it becomes: neither root nor another namespace
  compose: { services: { db: { image: "mongo:8", volumes: ["db:/data/db"] } }, volumes: { db: null } }
  stack: { services: { db: { user: null, podSecurity: null } } }
  render: { Deployment/db: { spec: { template: { spec: { securityContext: { runAsUser: 999, fsGroup: 999 } } } } } }

own-build: # Docker would run it as root; it writes next to its program
  compose: { services: { site: { build: ., ports: ["8000:8000"] } } }
  files:
    {
      Dockerfile: "FROM python:3.13-slim\nWORKDIR /app\nCOPY . .\nCMD [\"python\", \"manage.py\", \"runserver\", \"0.0.0.0:8000\"]\n",
    }
  images: { "python:3.13-slim": {} }
  stack: { services: { site: { user: root, podSecurity: baseline } } }
  says: /it starts as root/

own-settings: # the Dockerfile's instructions apply to the configuration of its base
  compose: { services: { shop: { build: . } } }
  files:
    Dockerfile: "ARG V=9\nFROM example/runtime:${V} AS base\nENV PORT=8000\nFROM base\nEXPOSE $PORT\nUSER $APP_UID\nVOLUME /srv/uploads\nHEALTHCHECK --interval=5s CMD [\"/check\"]\n"
  images: { "example/runtime:9": { Env: [APP_UID=1654] } }
  stack:
    services:
      shop: { user: "1654", port: 8000, probes: { command: [/check] }, volumes: { data: { mountPath: /srv/uploads } } }

check-timing: # a slow check keeps its time, whether it is in a Dockerfile or a registry; Compose's keys take precedence
  compose:
    services:
      built: { build: . }
      pulled: { image: example/slow:1, ports: [80], healthcheck: { interval: 45s } }
  files:
    Dockerfile: "FROM example/runtime:9\nEXPOSE 80\nHEALTHCHECK --timeout=25s --interval=1m --start-period=10m CMD /check --timeout=99s\n"
  images:
    "example/runtime:9": {}
    "example/slow:1": { Healthcheck: { Test: [CMD, /check], Interval: 60000000000, Timeout: 25000000000 } }
  stack:
    services:
      built: { probes: { periodSeconds: 60, timeoutSeconds: 25, startupSeconds: 600 } }
      pulled: { probes: { command: [/check], periodSeconds: 45, timeoutSeconds: 25, startupSeconds: null } }

hidden-files: # Docker copies an image's files to a new volume
  compose: { services: { db: { image: example/db:1, volumes: ["settings:/etc/db"] } }, volumes: { settings: null } }
  images: { "example/db:1": {} }
  says: /etc.db starts without the image's files; if it has any there. npx quorum fill/

traefik-labels: # they have the port and the hostname
  compose:
    services:
      site:
        image: example/site:1
        labels:
          - traefik.http.routers.site.rule=Host(`site.example.com`)
          - traefik.http.services.site.loadbalancer.server.port=8123
  images: { "example/site:1": {} }
  stack: { services: { site: { port: 8123 } } }
  says: /its labels for Traefik are skipped;[^]*ingress:\s+\{\s+hostname:\s+site.example.com/

one-node: # its default StorageClass may reject ReadWriteMany
  compose:
    services:
      web: { image: example/web:1, ports: [80], volumes: ["media:/media"] }
      index: { image: example/web:1, ports: [81], volumes: ["media:/media"] }
    volumes: { media: null }
  images: { "example/web:1": {} }
  render: { PersistentVolumeClaim/web-media: { spec: { accessModes: [ReadWriteOnce] } } }

start-script: # unlike nginx itself, a script may write anywhere
  compose: { services: { site: { build: ., ports: ["80:80"] } } }
  files: { Dockerfile: "FROM nginx:1.31\nCMD [\"/start.sh\"]\n" }
  stack: { services: { site: { user: root, podSecurity: baseline, writable: null } } }

shared-env: # the addresses in it are not those of the cache
  compose:
    services:
      web: { image: "example/desk:1", env_file: .env, ports: ["3000:3000"] }
      cache: { image: "redis:8", env_file: .env }
  files: { .env: "PUBLIC_URL=http://0.0.0.0:3000\nPORT=3000\nCACHE_URL=redis://cache\n" }
  stack: { services: { cache: { port: null } } }

nginx-template: # the image writes /etc/nginx/conf.d from the templates
  compose:
    services:
      proxy: { image: "nginx:1.31", ports: ["80:80"], volumes: ["./templates:/etc/nginx/templates:ro"] }
  files: { templates/default.conf.template: "server { listen 80; }\n" }
  stack: { services: { proxy: { writable: [/, /etc/nginx/conf.d, /run, /var/cache/nginx] } } }

published-port: # other services call the container port, users the published one
  compose:
    {
      services:
        {
          api: { image: example/api:1, ports: ["81:5000"] },
          worker: { image: example/worker:1, environment: { API: "http://api:5000" } },
        },
    }
  stack: { services: { api: { port: 5000, servicePort: 5000, expose: { port: 81 } }, worker: { calls: [api] } } }
  render:
    Service/api: { spec: { type: ClusterIP, ports: [{ port: 5000 }] } }
    Service/api-outside: { spec: { type: LoadBalancer, ports: [{ port: 81 }] } }

several-published:
  compose: { services: { proxy: { image: "jc21/nginx-proxy-manager:2", ports: ["80:80", "81:81", "443:443"] } } }
  stack: { services: { proxy: { expose: { port: 80, ports: [81, 443] } } } }

data-of-today: # the old files have the old password
  compose:
    services:
      shop: { image: example/shop:1, environment: { DATABASE_URL: "postgres://postgres:hunter22@db/shop" } }
      db:
        {
          image: "postgres:16",
          environment: { POSTGRES_PASSWORD: hunter22 },
          volumes: ["./postgres:/var/lib/postgresql/data"],
        }
  files: { postgres/PG_VERSION: "16\n", postgres/base/1/112: "\0\x01\x02" }
  stack: { services: { db: { secrets: { env: { POSTGRES_PASSWORD: { secure: unset } } } } }, security: null }
  secrets: { services.db.secrets.env.POSTGRES_PASSWORD: hunter22 }
  says: /npx quorum fill --stack \S+ db\/data .*postgres/

volume-elsewhere:
  compose:
    services: { media: { image: example/media:1, volumes: ["films:/films", "library:/library"] } }
    volumes:
      films: { driver_opts: { type: nfs, o: "addr=192.0.2.10,ro", device: ":/export/films" } }
      library: { external: true, name: old-library }
  stack:
    {
      services:
        {
          media:
            {
              volumes:
                {
                  films: { nfs: { server: 192.0.2.10, path: /export/films }, readOnly: true },
                  library: { storageGiB: 10 },
                },
            },
        },
    }
  says: /media\/library .*old-library/

unsaid-call: # Compose allows all connections within a network
  compose:
    services:
      shop: { image: example/shop:1, ports: ["8080:8080"] }
      admin: { image: "adminer:5", ports: ["8081:8080"] }
      db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: hunter22 }, volumes: ["data:/var/lib/postgresql"] }
    volumes: { data: null }
  stack: { services: { shop: { calls: [db] }, admin: { calls: [db] } } }

peers-in-braces:
  compose:
    services:
      minio1: { image: minio/minio, command: "server http://minio{1...2}/data", expose: ["9000"], volumes: ["a:/data"] }
      minio2: { image: minio/minio, command: "server http://minio{1...2}/data", expose: ["9000"], volumes: ["b:/data"] }
    volumes: { a: null, b: null }
  stack: { services: { minio1: { calls: [minio2] }, minio2: { calls: [minio1] } } }

job-before: # a service that waits for a job also calls what the job calls
  compose:
    services:
      migrate: { image: example/shop:1, command: [./manage.py, migrate], depends_on: [db] }
      server:
        {
          image: example/shop:1,
          ports: ["8080:8080"],
          depends_on: { migrate: { condition: service_completed_successfully } },
        }
      db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: hunter22 }, volumes: ["data:/var/lib/postgresql"] }
    volumes: { data: null }
  stack: { services: { server: { calls: [db] } }, jobs: { migrate: { calls: [db] } } }

password-in-strings: # also in an address that is no URL
  compose:
    services:
      a: { image: example/a:1, environment: { DSN: "shop:hunter22@tcp(db:3306)/shop" }, restart: always }
      db:
        {
          image: "mysql:8.4",
          environment: { MYSQL_ROOT_PASSWORD: root4711, MYSQL_USER: shop, MYSQL_PASSWORD: hunter22 },
          restart: always,
        }
  stack:
    services:
      a: { env: { DSN: '/^shop:\$\(\w+\)@tcp/' } }

file-capability: # without it, the kernel does not execute the program
  compose:
    services:
      db: { image: "mcr.microsoft.com/mssql/server:2022-latest" }
  render:
    Deployment/db:
      spec:
        {
          template:
            { spec: { containers: [{ securityContext: { capabilities: { add: [NET_BIND_SERVICE], drop: [ALL] } } }] } },
        }

check-is-no-plain-request: # only a GET that fails on its status becomes a path
  compose:
    services:
      search:
        {
          image: example/search:1,
          ports: ["9200:9200"],
          healthcheck: { test: [CMD-SHELL, "curl -s http://localhost:9200/ | grep -q 'missing credentials'"] },
        }
      rpc:
        {
          image: example/rpc:1,
          ports: ["8081:8081"],
          healthcheck: { test: [CMD, curl, -f, -X, POST, "http://localhost:8081/ping"] },
        }
      web: { image: example/web:1, ports: ["80:80"], healthcheck: { test: [CMD, curl, -f, "http://localhost/ok"] } }
  stack:
    services:
      search: { probes: { command: [sh, -c, /grep -q/] } }
      rpc: { probes: { command: [curl, -f, -X, POST, "http://localhost:8081/ping"] } }
      web: { probes: /ok }

check-by-own-name: # the name resolves to ready pods only
  compose:
    {
      services:
        {
          studio:
            {
              image: example/studio:1,
              ports: ["3000:3000"],
              healthcheck: { test: [CMD, node, -e, "fetch('http://studio:3000/ok')"] },
            },
        },
    }
  stack: { services: { studio: { probes: { command: [node, -e, "fetch('http://localhost:3000/ok')"] } } } }

data-as-config: # mounted writable, and not at a configuration path
  compose:
    { services: { app: { image: example/notes:1, ports: ["8080:8080"], volumes: ["./data:/data"], restart: always } } }
  files: { data/settings.json: "{}", data/note-1.md: "first\n" }
  stack: { services: { app: { config: null, volumes: { data: { mountPath: /data } } } } }
  says: /npx quorum fill/

memory:
  compose:
    {
      services: { broker: { image: "apache/kafka:4.1.0", volumes: ["data:/var/lib/kafka/data"] } },
      volumes: { data: null },
    }
  stack: { services: { broker: { resources: { limits: { memory: 1536Mi } } } } }

ends-by-itself: # restart does not say whether it ends
  compose:
    services:
      web: { image: example/shop:1, ports: ["8080:8080"], restart: always }
      setup: { image: example/shop:1, command: [./manage.py, migrate], restart: "no" }
  stack: { jobs: null }
  says: /no port is known;[^]*move it to quorum:jobs/

tmp-of-image: # its history copies files to /tmp
  compose: { services: { frontend: { image: "penpotapp/frontend:2.17.1", ports: ["9001:8080"] } } }
  images:
    {
      "penpotapp/frontend:2.17.1":
        {
          User: "penpot:penpot",
          passwd: "penpot:x:1001:1001::/opt/penpot:/bin/sh",
          history: ["COPY ./files/nginx.conf.template /tmp/nginx.conf.template # buildkit"],
        },
    }
  stack: { services: { frontend: { tmp: image, user: "1001" } } }

other-port: # the port that the file configures overrides the image's known port
  compose:
    services:
      controller:
        {
          image: "apache/kafka:4.1.0",
          environment: { KAFKA_PROCESS_ROLES: controller, KAFKA_LISTENERS: "CONTROLLER://:9093" },
        }
      broker:
        {
          image: "apache/kafka:4.1.0",
          environment: { KAFKA_LISTENERS: "PLAINTEXT://:9092", KAFKA_CONTROLLER_QUORUM_VOTERS: "1@controller:9093" },
        }
  stack: { services: { controller: { port: 9093 } } }

no-volume: # Docker keeps the image's own volume, and Redis declares none
  compose:
    services:
      db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: hunter22 }, restart: always }
      cache: { image: "redis:8", restart: always }
  stack: { services: { db: { volumes: { data: { mountPath: /var/lib/postgresql } } }, cache: { volumes: null } } }

fixed-hostname: # RabbitMQ's directory is named after its host
  compose:
    {
      services: { queue: { image: "rabbitmq:4", hostname: queue, volumes: ["queue:/var/lib/rabbitmq"] } },
      volumes: { queue: null },
    }
  stack: { services: { queue: { pod: { hostname: queue } } } }

unset-key: # empty in Compose, and the program runs
  compose:
    {
      services:
        {
          airflow:
            {
              image: "apache/airflow:3.0.2",
              ports: ["8080:8080"],
              environment: { AIRFLOW__CORE__FERNET_KEY: "${FERNET_KEY}" },
            },
        },
    }
  stack: { services: { airflow: { env: { AIRFLOW__CORE__FERNET_KEY: "" }, secrets: null } } }
  says: /FERNET_KEY/

secret-as-config:
  compose:
    {
      services:
        { app: { image: example/shop:1, ports: ["8080:8080"], volumes: ["./.env:/app/.env:ro", "./tls:/tls:ro"] } },
    }
  files:
    {
      .env: "PAYMENT_API_KEY=example\n",
      tls/server.key: "-----BEGIN PRIVATE KEY-----\nexample\n-----END PRIVATE KEY-----\n",
    }
  stack:
    {
      services:
        {
          app:
            { config: null, secrets: { files: { /app/.env: { secure: unset }, /tls/server.key: { secure: unset } } } },
        },
    }

script-inside: # scripts can call each other
  compose:
    {
      services:
        {
          app:
            {
              image: example/shop:1,
              ports: ["8080:8080"],
              command: 'sh -c "/scripts/prepare.sh && exec ./server"',
              volumes: ["./scripts:/scripts:ro"],
            },
        },
    }
  files: { scripts/prepare.sh: "#!/bin/sh\necho ready\n" }
  render:
    Deployment/app:
      spec: { template: { spec: { volumes: [{ name: tmp }, { configMap: { name: /app/, defaultMode: 493 } }] } } }

docker-dns:
  compose:
    {
      services:
        {
          proxy:
            { image: "nginx:1.31", ports: ["80:80"], volumes: ["./default.conf:/etc/nginx/conf.d/default.conf:ro"] },
        },
    }
  files: { default.conf: "server { resolver 127.0.0.11; }\n" }
  says: /127\.0\.0\.11/

read-only-shared:
  compose:
    services:
      app: { image: example/php:1, expose: ["9000"], volumes: ["code:/var/www/html"] }
      web: { image: "nginx:1.31", ports: ["80:80"], volumes: ["code:/var/www/html:ro"] }
    volumes: { code: null }
  stack: { services: { web: { volumes: { code: { readOnly: true } } } } }

other-stage: # what another stage copies is not in the image, so nginx has no templates and keeps its site
  compose: { services: { site: { build: ., ports: ["80:80"], volumes: ["./media:/media"] } } }
  files:
    {
      Dockerfile: "FROM node:24 AS tools\nCOPY --from=example/tools / /\nFROM nginx:1.31\nCOPY site.conf /etc/nginx/conf.d/\n",
    }
  stack: { services: { site: { writable: [/, /run, /var/cache/nginx], volumes: { media: { mountPath: /media } } } } }

script-of-check: # a directory with the script of a health check is configuration
  compose:
    services: { cache: { image: "redis:8", volumes: ["./checks:/checks"], healthcheck: { test: /checks/cache.sh } } }
  files: { checks/cache.sh: "#!/bin/sh\nexit 0\n" }
  stack: { services: { cache: { volumes: null, probes: { command: [sh, -c, /checks/cache.sh] } } } }

remote-build: # a stack builds only from directories
  compose:
    services:
      web: { image: "example/web:1", build: "https://example.com/web.git#main" }
      api: { build: { context: "git@example.com:api.git", target: run } }
  images: { "example/web:1": { User: "1000" } }
  stack:
    { services: { web: { image: /^example\/web:1@/ } }, images: { builds: { web: null, api: { context: /\/api$/ } } } }
  says: /clone the repository of its build to .\/api/

nested-volume: # the container runtime would put an empty volume over the image's path
  compose:
    services:
      db: { image: "postgres:17", volumes: ["home:/var/lib/postgresql", "files:/var/lib/postgresql/data"] }
      docs: { image: "mongo:8", volumes: ["docs:/data"] }
    volumes: { home: null, files: null, docs: null }
  stack: { services: { db: { volumes: { home: null, files: { mountPath: /var/lib/postgresql/data } } } } }
  render:
    Deployment/docs:
      spec:
        template:
          spec:
            containers:
              - volumeMounts:
                  - { mountPath: /tmp }
                  - { name: volume-docs, mountPath: /data/db, subPath: db }
                  - { name: volume-docs, mountPath: /data }
                  - { name: volume-docs, mountPath: /data/configdb, subPath: configdb }

postgres-home: # up to PostgreSQL 17 its data are in the image's own volume below it
  compose:
    { services: { db: { image: "postgres:17", volumes: ["home:/var/lib/postgresql"] } }, volumes: { home: null } }
  stack:
    services:
      db:
        env: { PGDATA: /var/lib/postgresql/data/pgdata }
        container: { volumeMounts: [{ mountPath: /var/lib/postgresql/data, subPath: data }] }

absolute-file: # a clone does not have it
  compose: { services: { web: { image: "nginx:1.31", volumes: ["/etc/shells:/etc/app/shells:ro"] } } }
  stack: { services: { web: { secrets: { files: { /etc/app/shells: { secure: unset } } } } } }

unknown-database: # its port says what it is, and the code of web has its name
  compose:
    services:
      web: { image: "example/web:1", ports: ["80:80"] }
      store: { image: "example/store:1", ports: ["6379:6379"] }
  stack: { services: { web: { calls: [store] } } }

fixed-address:
  compose:
    services:
      dns: { image: "example/dns:1", expose: [53], networks: { own: { ipv4_address: 172.20.0.2 } } }
      web: { image: "example/web:1", environment: { UPSTREAM: "172.20.0.2#53" }, networks: [own] }
  says: /dns has no fixed IP address here/

published-unused: # nothing may listen on the first published port
  compose: { services: { logs: { image: "logstash:9.1.0", ports: ["5000:5000", "9600:9600"] } } }
  stack: { services: { logs: { port: 9600, expose: { port: 9600, ports: [5000] } } } }

port-after-setup: # it listens on 3000 at first, and on 80 afterwards
  compose: { services: { dns: { image: "adguard/adguardhome:v0.107", ports: ["3000:3000", "80:80"] } } }
  stack: { services: { dns: { probes: false } } }

needs-internet: # also under its name in another registry
  compose: { services: { feeds: { image: "ghcr.io/miniflux/miniflux:2.3.3" }, db: { image: "postgres:18" } } }
  stack:
    services:
      feeds: { outbound: [{ subnet: 0.0.0.0/0, port: 80 }, { subnet: 0.0.0.0/0, port: 443 }] }
      db: { outbound: null }

allowed-hosts: # the kubelet would ask for the pod's IP address, and get 400
  compose:
    services:
      strict:
        image: example/web:1
        environment: { DJANGO_ALLOWED_HOSTS: localhost }
        healthcheck: { test: [CMD, curl, -f, "http://localhost:8000/up"] }
        expose: [8000]
      open:
        image: example/web:1
        environment: { DJANGO_ALLOWED_HOSTS: "*" }
        healthcheck: { test: [CMD, curl, -f, "http://localhost:8000/up"] }
  stack:
    { services: { strict: { probes: { command: [curl, -f, "http://localhost:8000/up"] } }, open: { probes: /up } } }

open-input: # a shell ends without it
  compose: { services: { tools: { image: "example/tools:1", stdin_open: true, tty: true } } }
  stack: { services: { tools: { container: { stdin: true, tty: true } } } }

password-for-compose: # web has DB_PASS only because .env is its env file; its image knows the password
  compose:
    services:
      web: { image: "example/web:1", env_file: .env, depends_on: [db] }
      db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: "${DB_PASS}" } }
  files: { .env: "DB_PASS=hunter22\n" }
  secrets: { services.db.secrets.env.POSTGRES_PASSWORD: hunter22 }

empty-password: # the generated one is in the address too
  compose:
    services:
      web: { image: "example/web:1", environment: { DATABASE_URL: "postgres://app:${POSTGRES_PASSWORD}@db/app" } }
      db: { image: "postgres:18", env_file: .env }
  files: { .env: "POSTGRES_PASSWORD=\n" }
  stack:
    services:
      web:
        {
          env: { DATABASE_URL: "postgres://app:$(DB_PASSWORD)@db/app" },
          secrets: { generated: { DB_PASSWORD: db/password } },
        }
      db: { secrets: { generated: { POSTGRES_PASSWORD: db/password } } }

worker-image: # a worker with an image of its own shares the variables too
  compose:
    services:
      web: { image: "example/shop:1", environment: { A: a, B: b, C: c, D: d } }
      worker: { image: "example/shop-worker:1", environment: { A: a, B: b, C: c, D: d } }
      other: { image: "example/mail:1", environment: { A: a, B: b, C: c, D: d } }
  stack: { services: { worker: { like: web, image: "example/shop-worker:1", env: null }, other: { like: null } } }

both-protocols: # the main port also has UDP
  compose: { services: { dns: { image: "example/dns:1", ports: ["53:53/udp", "53:53"] } } }
  render: { Service/dns: { spec: { ports: [{ port: 53, protocol: TCP }, { port: 53, protocol: UDP }] } } }

key-of-old-data: # what web has encrypted or hashed is in the database
  compose:
    services:
      web: { image: "example/web:1", environment: { SALT: pepper-1 }, depends_on: [db] }
      db: { image: "redis:8", volumes: ["./redis:/data"] }
  files: { redis/dump.rdb: old }
  secrets: { services.web.secrets.env.SALT: pepper-1 }

password-without-client: # web has it in a file of its volume
  compose:
    services:
      web: { image: "example/web:1", depends_on: [cache] }
      cache: { image: "redis:8", command: --requirepass hunter22 }
  secrets: { services.cache.secrets.env.COMMAND_PASSWORD: hunter22 }

two-exposed-ports: # nothing says which of them clients use
  compose: { services: { bank: { build: . } } }
  files: { Dockerfile: "FROM scratch\nEXPOSE 8080 9090\n" }
  stack: { services: { bank: { port: 8080, ports: { tcp-9090: 9090 } } } }

only-mounted-code: # also outside the context; data stay a volume
  compose:
    services:
      web: { build: web, volumes: ["./web:/app", /app/node_modules, "./lib:/app/lib", "./uploads:/uploads"] }
  files:
    web/Dockerfile: "FROM scratch\nWORKDIR /app\nCOPY package.json .\nUSER 1000\n"
    web/package.json: "{}"
    lib/shared.js: "export {};"
    uploads/first.txt: text
  stack:
    images:
      builds:
        web:
          append: [COPY --chown=1000 . /app, COPY --from=code-app-lib --chown=1000 . /app/lib]
          additionalContexts: { code-app-lib: /lib$/ }
    services: { web: { volumes: { uploads: { mountPath: /uploads }, node-modules: null, lib: null } } }

files-of-new-volume: # the init container sees the image's directory
  compose: { services: { web: { build: ., volumes: ["static:/static"] } } }
  files: { Dockerfile: "FROM example/python:1\nRUN collect /static\n" }
  render:
    Deployment/web:
      spec: { template: { spec: { initContainers: [{ volumeMounts: [{ mountPath: /new/static }] }] } } }

start-order: # a claim is created with the first service that web waits for; thumbs borrows it
  compose:
    services:
      web:
        build: .
        volumes: ["media:/media"]
        depends_on:
          db: {}
          mail: {}
          auth: { condition: service_healthy }
          files: { condition: service_healthy }
          thumbs: { condition: service_healthy }
      db: { image: "redis:8" }
      mail: { image: "example/mail:1" }
      auth: { image: "example/auth:1" }
      files: { image: "example/files:1", volumes: ["media:/media"] }
      thumbs: { image: "example/thumbs:1", volumes: ["media:/media"] }
  files: { Dockerfile: "FROM scratch\n" }
  stack: { services: { web: { after: [db, auth, files] } } }

random-port:
  compose: { services: { web: { image: "example/web:1", ports: [80] } } }
  says: /Compose gives others no fixed port for it/

built-before-docker:
  compose: { services: { web: { build: . } } }
  files: { Dockerfile: "FROM scratch\nCOPY Docker* Dockerfile target/*.jar /app/\n" }
  says: /copies target\/\*.jar, which does not exist/

only-the-database:
  compose: { services: { db: { image: "redis:8" } } }
  files: { Dockerfile: "FROM scratch\n" }
  says: /no service builds the Dockerfile/

job-before-database: # it shares the files of web, but not its calls
  compose:
    services:
      setup: { image: "example/web:1", volumes: ["files:/files"] }
      db: { image: "redis:8", depends_on: { setup: { condition: service_completed_successfully } } }
      web: { image: "example/web:1", volumes: ["files:/files"], depends_on: [db] }
  stack: { jobs: { setup: { before: [db], calls: null } } }

database-on-localhost:
  compose: { services: { web: { build: ., env_file: .env }, cache: { image: "redis:8" } } }
  files: { Dockerfile: "FROM scratch\n", .env: "CACHE_URL=redis://localhost:6379\nOWN_URL=http://localhost:80\n" }
  says: /CACHE_URL, OWN_URL has the address of the machine that runs Compose/

fpm-with-another-port:
  images:
    php:8.4-fpm: { ExposedPorts: { 9000/tcp: {} } }
  files:
    Dockerfile: "FROM php:8.4-fpm"
    site.conf: "fastcgi_pass code:9000;"
  compose:
    services:
      code: { build: ., ports: ["5173:5173"] }
      site: { image: "nginx:1.29", ports: ["80:80"], volumes: ["./site.conf:/etc/nginx/conf.d/default.conf"] }
  stack:
    services:
      code: { port: 9000 }

volume-of-settings: # its claim may hide files of the image
  compose: { services: { keeper: { image: example/keeper:1 } } }
  images: { "example/keeper:1": { Volumes: { /opt/keeper/conf: {}, /opt/keeper/data: {} } } }
  says: /opt.keeper.conf starts without the image's files/

data-of-image: # its PGDATA is not that of the official image
  compose: { services: { db: { image: example/postgis:1, volumes: ["db:/data"] } }, volumes: { db: null } }
  images: { "example/postgis:1": { Env: [PGDATA=/data], Volumes: { /data: {} }, ExposedPorts: { 5432/tcp: {} } } }
  stack: { services: { db: { env: { PGDATA: /data/pgdata }, volumes: { db: { mountPath: /data } } } } }
