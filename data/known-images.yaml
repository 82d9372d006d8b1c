# Requirements of public images, from their Dockerfiles: the port, the user to which the entrypoint drops privileges, directories that only
# root can write to, and the data directory. `alpine`: the user in variants for Alpine. `web`: has a web UI. `protocol`: the protocol at
# `port`, if it is not HTTP. `http`: additional HTTP ports. `peers`: additional ports for clustering. `numeric`: the image sets this user by
# its ID. Images without a user are used unchanged: only a mesh needs their protocol.
# `portFrom`: the variables with which the server listens on another port.
postgres:
  {
    port: 5432,
    portFrom: [PGPORT],
    protocol: tcp,
    user: "999:999",
    alpine: "70:70",
    writable: [/var/run/postgresql],
    data: /var/lib/postgresql,
  }
mysql:
  {
    port: 3306,
    portFrom: [MYSQL_TCP_PORT],
    protocol: tcp,
    peers: [33061],
    user: "999:999",
    writable: [/var/run/mysqld],
    data: /var/lib/mysql,
  }
mariadb:
  {
    port: 3306,
    portFrom: [MYSQL_TCP_PORT],
    protocol: tcp,
    peers: [4444, 4567, 4568],
    user: "999:999",
    writable: [/run/mysqld],
    data: /var/lib/mysql,
  }
mongo: { port: 27017, protocol: tcp, user: "999:999", data: /data/db }
redis: { port: 6379, protocol: tcp, peers: [16379], user: "999:999", alpine: "999:1000", data: /data }
valkey/valkey: { port: 6379, protocol: tcp, peers: [16379], user: "999:999", alpine: "999:1000", data: /data }
rabbitmq:
  {
    port: 5672,
    portFrom: [RABBITMQ_NODE_PORT],
    protocol: tcp,
    http: [15672, 15692],
    peers: [4369, 25672],
    user: "999:999",
    alpine: "100:101",
    data: /var/lib/rabbitmq,
  }
memcached: { port: 11211, protocol: tcp, user: "11211:11211" }
nginx: { port: 80, web: true, user: "101:101", writable: [/var/cache/nginx, /run] }
httpd: { port: 80, web: true, user: "33:33", alpine: "82:82", writable: [/usr/local/apache2/logs] }
wordpress: { port: 80, web: true, user: "33:33", alpine: "82:82", data: /var/www/html }
elasticsearch:
  {
    port: 9200,
    portFrom: [http.port, ES_SETTING_HTTP_PORT],
    peers: [9300],
    user: "1000:0",
    numeric: true,
    data: /usr/share/elasticsearch/data,
  }
pgvector/pgvector:
  {
    port: 5432,
    portFrom: [PGPORT],
    protocol: tcp,
    user: "999:999",
    writable: [/var/run/postgresql],
    data: /var/lib/postgresql,
  }
postgis/postgis:
  {
    port: 5432,
    portFrom: [PGPORT],
    protocol: tcp,
    user: "999:999",
    alpine: "70:70",
    writable: [/var/run/postgresql],
    data: /var/lib/postgresql,
  }
timescale/timescaledb:
  {
    port: 5432,
    portFrom: [PGPORT],
    protocol: tcp,
    user: "70:70",
    writable: [/var/run/postgresql],
    data: /var/lib/postgresql,
  }
apache/kafka:
  {
    port: 9092,
    portFrom: [KAFKA_LISTENERS],
    protocol: tcp,
    peers: [9093],
    user: "1000:1000",
    data: /var/lib/kafka/data,
  }
temporalio/auto-setup: { port: 7233, portFrom: [FRONTEND_GRPC_PORT], protocol: grpc, user: "1000:1000" }
temporalio/server: { port: 7233, portFrom: [FRONTEND_GRPC_PORT], protocol: grpc, user: "1000:1000" }
mattermost/mattermost-team-edition:
  { port: 8065, portFrom: [MM_SERVICESETTINGS_LISTENADDRESS], web: true, user: "2000:2000" }
mattermost/mattermost-enterprise-edition:
  { port: 8065, portFrom: [MM_SERVICESETTINGS_LISTENADDRESS], web: true, user: "2000:2000" }
n8nio/n8n: { portFrom: [N8N_PORT], web: true, user: "1000:1000" }
docker.n8n.io/n8nio/n8n: { portFrom: [N8N_PORT], web: true, user: "1000:1000" }
docker.elastic.co/elasticsearch/elasticsearch:
  {
    port: 9200,
    portFrom: [http.port, ES_SETTING_HTTP_PORT],
    peers: [9300],
    user: "1000:0",
    numeric: true,
    data: /usr/share/elasticsearch/data,
  }
clickhouse: { port: 8123, peers: [9000, 9009], user: "101:101", data: /var/lib/clickhouse }
clickhouse/clickhouse-server: { port: 8123, peers: [9000, 9009], user: "101:101", data: /var/lib/clickhouse }
ghost: { port: 2368, portFrom: [server__port], web: true, user: "1000:1000", data: /var/lib/ghost/content }
drupal: { port: 80, web: true, user: "33:33", alpine: "82:82" }
joomla: { port: 80, web: true, user: "33:33", alpine: "82:82", data: /var/www/html }
phpmyadmin: { port: 80, portFrom: [APACHE_PORT], web: true, user: "33:33", alpine: "82:82" }
phpmyadmin/phpmyadmin: { port: 80, portFrom: [APACHE_PORT], web: true, user: "33:33", alpine: "82:82" }
prom/prometheus: { port: 9090, web: true, user: "65534:65534", data: /prometheus }
prom/alertmanager: { port: 9093, web: true, user: "65534:65534", data: /alertmanager }
cassandra: { protocol: tcp, peers: [7000, 7001] }
cockroachdb/cockroach: { protocol: tcp, http: [8080] }
couchdb: { peers: [4369, 9100] }
eclipse-mosquitto: { protocol: tcp }
hashicorp/consul: { peers: [8300, 8301, 8302] }
hashicorp/vault: { peers: [8201] }
mcr.microsoft.com/mssql/server: { portFrom: [MSSQL_TCP_PORT], protocol: tcp }
nats: { protocol: tcp, http: [8222], peers: [6222] }
neo4j: { protocol: tcp, http: [7474], peers: [5000, 6000, 7000, 7688] }
opensearchproject/opensearch: { portFrom: [http.port], peers: [9300] }
quay.io/coreos/etcd: { protocol: tcp, peers: [2380] }
redis/redis-stack-server: { protocol: tcp, peers: [16379] }
scylladb/scylla: { protocol: tcp, http: [10000], peers: [7000, 7001] }
zookeeper: { protocol: tcp, http: [8080], peers: [2888, 3888] }
