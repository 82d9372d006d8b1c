# Public images that `npx quorum new` knows in addition to those of known-images.yaml. It writes these values into the stack file, so
# a change never affects an existing stack. `user`: that the image also starts as, although its configuration says root: UID:GID, `any` for
# every user, or `root` if it must start as root. `port`: the main one. `data`: directories with data. `writable`: other directories that it
# writes to. `memoryMiB`: memory that it needs at least; of a fixed Java heap, 1.5 times its size. `internal`: a database, whose published
# ports are for developers. `tmp: image`: it reads its own files in /tmp. `outbound`: ports on the internet that it needs for its purpose.
# `probes: false`: no port is open at all times. `capabilities`: file capabilities of its program, which its history may not show.
# `portVariable`: must be set to its port, as it would choose another in a pod. `passwordLength`: the most that it accepts.
# `passwords`: the variables of a database whose values can be generated; it does not start without the first.
# `portFrom`: as in known-images.yaml.
# A row also holds for the same name in another registry.
postgres: &postgres { passwords: [POSTGRES_PASSWORD] }
pgvector/pgvector: *postgres
postgis/postgis: *postgres
timescale/timescaledb: *postgres
mysql: { passwords: [MYSQL_ROOT_PASSWORD, MYSQL_PASSWORD] }
mariadb: { passwords: [MARIADB_ROOT_PASSWORD, MYSQL_ROOT_PASSWORD, MARIADB_PASSWORD, MYSQL_PASSWORD] }
mongo: { passwords: [MONGO_INITDB_ROOT_PASSWORD] }
rabbitmq: { passwords: [RABBITMQ_DEFAULT_PASS] }
ghcr.io/immich-app/postgres:
  {
    port: 5432,
    portFrom: [PGPORT],
    user: "999:999",
    data: [/var/lib/postgresql],
    internal: true,
    passwords: [POSTGRES_PASSWORD],
  }
cassandra: { port: 9042, user: "999:999", data: [/var/lib/cassandra], internal: true, memoryMiB: 4096 }
cockroachdb/cockroach: { internal: true }
influxdb: { port: 8086, user: "1000:1000", data: [/var/lib/influxdb2, /etc/influxdb2] }
mcr.microsoft.com/mssql/server:
  {
    port: 1433,
    data: [/var/opt/mssql],
    memoryMiB: 2000,
    internal: true,
    capabilities: [NET_BIND_SERVICE],
    passwords: [MSSQL_SA_PASSWORD, SA_PASSWORD],
  }
gvenzl/oracle-xe:
  {
    port: 1521,
    data: [/opt/oracle/oradata],
    internal: true,
    memoryMiB: 3072,
    passwords: [ORACLE_PASSWORD, APP_USER_PASSWORD],
    passwordLength: 30,
  }
gvenzl/oracle-free:
  {
    port: 1521,
    data: [/opt/oracle/oradata],
    internal: true,
    memoryMiB: 3072,
    passwords: [ORACLE_PASSWORD, APP_USER_PASSWORD],
    passwordLength: 30,
  }
apache/kafka: { memoryMiB: 1536 }
eclipse-mosquitto: { user: any, port: 1883 }
minio/minio: { port: 9000, user: any, data: [/data] }
dxflrs/garage: { user: any }
chrislusf/seaweedfs: { user: any }
getmeili/meilisearch: { portFrom: [MEILI_HTTP_ADDR], user: any, data: [/meili_data], port: 7700 }
qdrant/qdrant: { port: 6333, user: any }
registry: { port: 5000, portFrom: [REGISTRY_HTTP_ADDR], user: any, data: [/var/lib/registry] }
sonatype/nexus3: { port: 8081, user: any, data: [/nexus-data], memoryMiB: 4096 }
caddy: { port: 80, data: [/data, /config], outbound: [443] }
traefik: { port: 80, user: any }
jc21/nginx-proxy-manager: { port: 81, user: root, data: [/etc/letsencrypt, /data], outbound: [443] }
nextcloud: { port: 80, user: root, data: [/var/www/html] }
odoo: { port: 8069, data: [/var/lib/odoo, /mnt/extra-addons] }
roundcube/roundcubemail: { port: 80, user: root, data: [/var/www/html, /var/roundcube/config] }
wallabag/wallabag:
  { port: 80, user: root, data: [/var/www/wallabag/data, /var/www/wallabag/web/assets/images], outbound: [80, 443] }
fireflyiii/core: { port: 8080, user: "33:33", data: [/var/www/html/storage/upload] }
freshrss/freshrss:
  { port: 80, user: root, data: [/var/www/FreshRSS/data, /var/www/FreshRSS/extensions], outbound: [80, 443] }
passbolt/passbolt: { port: 80, user: root, data: [/etc/passbolt/gpg, /etc/passbolt/jwt] }
solidnerd/bookstack:
  { port: 8080, user: "33:33", data: [/var/www/bookstack/public/uploads, /var/www/bookstack/storage/uploads] }
invoiceninja/invoiceninja-octane: { user: "999:999", data: [/app/storage] }
kimai/kimai2: { port: 8001, user: root, data: [/opt/kimai/var/data, /opt/kimai/var/plugins] }
# Without privilege escalation it moves to 8080: pkg/docker/entrypoint.sh of its version 9.17.
dpage/pgadmin4: { port: 80, portVariable: PGADMIN_LISTEN_PORT, data: [/var/lib/pgadmin] }
gitea/gitea: { port: 3000, user: root, data: [/data] }
gitlab/gitlab-ce: { port: 80, data: [/etc/gitlab, /var/opt/gitlab], memoryMiB: 8192 }
jenkins/jenkins: { port: 8080, data: [/var/jenkins_home] }
woodpeckerci/woodpecker-server: { user: any }
sonarqube: { port: 9000, memoryMiB: 2304 }
ghcr.io/coder/code-server: { port: 8080, data: [/home/coder] }
grafana/grafana: { port: 3000, portFrom: [GF_SERVER_HTTP_PORT], user: "472", data: [/var/lib/grafana] }
grafana/loki: { port: 3100, data: [/loki] }
louislam/uptime-kuma: { port: 3001, user: root, data: [/app/data], outbound: [80, 443] }
healthchecks/healthchecks: { port: 8000, data: [/data], outbound: [443] }
netdata/netdata: { user: root, data: [/var/lib/netdata] }
zabbix/zabbix-server-pgsql: { user: "1997:1997" }
zabbix/zabbix-web-nginx-pgsql: { port: 8080, user: "1997:1997" }
amir20/dozzle: { port: 8080, user: any }
ghcr.io/twin/gatus: { user: any, outbound: [80, 443] }
ghcr.io/analogj/scrutiny: { port: 8080, user: root, data: [/opt/scrutiny/influxdb] }
quay.io/keycloak/keycloak: { port: 8080, data: [/opt/keycloak/data] }
ghcr.io/goauthentik/server: { port: 9000, data: [/media, /certs, /templates] }
authelia/authelia: { port: 9091, user: any, data: [/config] }
lldap/lldap: { port: 17170, data: [/data] }
ghcr.io/pocket-id/pocket-id: { user: any, data: [/app/data] }
vaultwarden/server: { port: 80, user: any, data: [/data] }
pihole/pihole: { port: 80, user: root, data: [/etc/pihole, /etc/dnsmasq.d], outbound: [53, 53/UDP, 443] }
adguard/adguardhome:
  {
    port: 3000,
    user: root,
    data: [/opt/adguardhome/conf, /opt/adguardhome/work],
    outbound: [53, 53/UDP, 443, 853],
    probes: false,
  }
ghcr.io/wg-easy/wg-easy: { port: 51821, user: root, data: [/etc/wireguard] }
cloudflare/cloudflared: { user: any, outbound: [443, 7844, 7844/UDP] }
headscale/headscale: { port: 8080, user: any, data: [/var/lib/headscale] }
ghcr.io/tailscale/tailscale: { user: root, data: [/var/lib/tailscale] }
syncthing/syncthing: { port: 8384, data: [/var/syncthing], outbound: [443, 22000, 22000/UDP, 22067] }
filebrowser/filebrowser: { port: 80, user: any, data: [/database, /config, /srv] }
seafileltd/seafile-mc: { port: 80, user: root, data: [/shared] }
owncloud/ocis: { port: 9200 }
duplicati/duplicati: { user: any, data: [/data] }
drakkan/sftpgo: { port: 8080, user: any, data: [/var/lib/sftpgo] }
ghcr.io/immich-app/immich-server: { port: 2283, data: [/data], memoryMiB: 4096 }
photoprism/photoprism: { port: 2342, user: root, data: [/photoprism/storage], memoryMiB: 4096 }
onlyoffice/documentserver: { port: 80, user: root }
collabora/code: { user: "1001:1001" }
ghcr.io/paperless-ngx/paperless-ngx:
  {
    port: 8000,
    user: root,
    data: [/usr/src/paperless/data, /usr/src/paperless/media, /usr/src/paperless/consume, /usr/src/paperless/export],
    memoryMiB: 2048,
  }
gotenberg/gotenberg: { port: 3000, user: "1001:1001" }
apache/tika: { port: 9998, user: any }
ghcr.io/stirling-tools/stirling-pdf: { port: 8080, user: root, data: [/configs] }
jellyfin/jellyfin: { port: 8096, user: any, data: [/config, /cache], outbound: [443] }
plexinc/pms-docker: { port: 32400, user: root, data: [/config], outbound: [443] }
emby/embyserver: { port: 8096, user: root, data: [/config], outbound: [443] }
deluan/navidrome: { port: 4533, user: any, data: [/data, /music] }
ghcr.io/advplyr/audiobookshelf: { port: 80, user: any, data: [/config, /metadata], outbound: [80, 443] }
gotson/komga: { user: any, data: [/config] }
jvmilazz0/kavita: { port: 5000, user: root, data: [/kavita/config] }
ghcr.io/blakeblackshear/frigate: { port: 8971, user: root, data: [/config, /media] }
lscr.io/linuxserver/sonarr: { port: 8989, user: root, data: [/config], outbound: [80, 443] }
lscr.io/linuxserver/radarr: { port: 7878, user: root, data: [/config], outbound: [80, 443] }
lscr.io/linuxserver/prowlarr: { port: 9696, user: root, data: [/config], outbound: [80, 443] }
lscr.io/linuxserver/lidarr: { port: 8686, user: root, data: [/config], outbound: [80, 443] }
lscr.io/linuxserver/bazarr: { port: 6767, user: root, data: [/config], outbound: [80, 443] }
lscr.io/linuxserver/jackett: { port: 9117, user: root, data: [/config], outbound: [80, 443] }
lscr.io/linuxserver/transmission: { port: 9091, user: root, data: [/config] }
lscr.io/linuxserver/code-server: { port: 8443, user: root, data: [/config] }
linuxserver/bookstack: { port: 80, user: root, data: [/config] }
linuxserver/heimdall: { port: 80, user: root, data: [/config] }
linuxserver/calibre-web: { port: 8083, user: root, data: [/config] }
linuxserver/wireguard: { port: 51820, user: root, data: [/config] }
linuxserver/mariadb: { port: 3306, user: root, data: [/config] }
homeassistant/home-assistant: { user: root, data: [/config] }
nodered/node-red: { user: "1000:1000", data: [/data] }
koenkk/zigbee2mqtt: { user: any, data: [/app/data] }
ghcr.io/esphome/esphome: { user: root, data: [/config] }
ghcr.io/gethomepage/homepage: { port: 3000, user: "1000:1000", data: [/app/config] }
ghcr.io/homarr-labs/homarr: { port: 7575, user: root, data: [/appdata] }
portainer/portainer-ce: { port: 9000, user: any, data: [/data] }
itzg/minecraft-server: { port: 25565, user: root, data: [/data], memoryMiB: 1536 }
mumblevoip/mumble-server: { user: "1000:1000", data: [/data] }
outlinewiki/outline: { port: 3000, data: [/var/lib/outline/data] }
ghcr.io/requarks/wiki: { port: 3000, data: [/wiki/data/content] }
quay.io/hedgedoc/hedgedoc: { port: 3000 }
neosmemo/memos: { port: 5230, user: "10001:10001", data: [/var/opt/memos] }
ghcr.io/triliumnext/trilium: { user: root }
joplin/server: { user: "1001:1001" }
ghcr.io/linkwarden/linkwarden: { port: 3000, data: [/data/data], outbound: [80, 443] }
sissbruecker/linkding: { port: 9090, user: root, data: [/etc/linkding/data], outbound: [80, 443] }
ghcr.io/karakeep-app/karakeep: { user: root, data: [/data], outbound: [80, 443] }
miniflux/miniflux: { port: 8080, outbound: [80, 443] }
ghcr.io/mealie-recipes/mealie: { port: 9000, user: "911:911", data: [/app/data], outbound: [80, 443] }
vabene1111/recipes: { port: 80, user: root, data: [/opt/recipes/mediafiles, /opt/recipes/staticfiles] }
linuxserver/grocy: { port: 80, user: root, data: [/config] }
actualbudget/actual-server: { user: any, data: [/data] }
ghostfolio/ghostfolio: { user: any, outbound: [443] }
vikunja/vikunja: { user: any }
ghcr.io/plankanban/planka: { user: any, data: [/app/data], writable: [/app/logs] }
ghcr.io/wekan/wekan: { port: 8080, data: [/data] }
excalidraw/excalidraw: { port: 80, user: root }
corentinth/it-tools: { port: 80, user: root }
mattermost/mattermost-team-edition:
  { data: [/mattermost/data, /mattermost/logs, /mattermost/config, /mattermost/plugins, /mattermost/client/plugins] }
matrixdotorg/synapse: { port: 8008, data: [/data] }
ghcr.io/element-hq/element-web: { user: any }
ghcr.io/mastodon/mastodon: { port: 3000, data: [/opt/mastodon/public/system] }
registry.rocket.chat/rocketchat/rocket.chat: { port: 3000 }
binwiederhier/ntfy: { port: 80, user: any }
gotify/server: { port: 80, user: any, data: [/app/data] }
chatwoot/chatwoot: { port: 3000, data: [/app/storage] }
ghcr.io/zammad/zammad: { user: "1000:1000" }
ghcr.io/umami-software/umami: { port: 3000 }
ghcr.io/plausible/community-edition: { port: 8000, data: [/var/lib/plausible] }
metabase/metabase: { port: 3000, portFrom: [MB_JETTY_PORT], memoryMiB: 2048 }
n8nio/n8n: { data: [/home/node/.n8n], outbound: [80, 443] }
ghcr.io/activepieces/activepieces: { port: 80, user: root, outbound: [80, 443] }
ghcr.io/windmill-labs/windmill: { port: 8000, user: "1000:1000" }
langfuse/langfuse: { port: 3000, memoryMiB: 2048 }
nocodb/nocodb: { port: 8080, user: any, data: [/usr/app/data] }
baserow/baserow: { port: 80, user: root, data: [/baserow/data] }
ghcr.io/directus/directus: { user: "1000:1000", data: [/directus/uploads, /directus/extensions] }
listmonk/listmonk: { port: 9000, data: [/listmonk/uploads], outbound: [465, 587] }
penpotapp/frontend: { port: 8080, tmp: image }
penpotapp/backend: { port: 6060, user: "1001:1001", data: [/opt/data/assets] }
searxng/searxng: { user: root, data: [/etc/searxng], outbound: [80, 443] }
dgtlmoon/changedetection.io: { user: any, data: [/datastore], outbound: [80, 443] }
flaresolverr/flaresolverr: { port: 8191, user: "1000:1000", outbound: [80, 443] }
ollama/ollama: { port: 11434, data: [/root/.ollama], outbound: [443], memoryMiB: 8192 }
ghcr.io/open-webui/open-webui: { port: 8080, user: root, data: [/app/backend/data], memoryMiB: 2048 }
ghcr.io/danny-avila/librechat: { user: any, data: [/app/uploads], writable: [/app/logs] }
twentycrm/twenty: { port: 3000 }
elasticsearch: { memoryMiB: 2048, passwords: [ELASTIC_PASSWORD] }
docker.elastic.co/elasticsearch/elasticsearch: { memoryMiB: 2048, passwords: [ELASTIC_PASSWORD] }
opensearchproject/opensearch: { memoryMiB: 2048, internal: true, port: 9200 }
public.ecr.aws/zinclabs/openobserve: { port: 5080 }
openobserve/openobserve: { port: 5080 }
logstash: { memoryMiB: 2048, port: 9600 }
docker.elastic.co/logstash/logstash: { memoryMiB: 2048, port: 9600 }
kibana: { memoryMiB: 2048 }
docker.elastic.co/kibana/kibana: { memoryMiB: 2048 }
confluentinc/cp-kafka: { memoryMiB: 1536 }
confluentinc/cp-ksqldb-server: { memoryMiB: 4608 }
confluentinc/ksqldb-server: { memoryMiB: 4608 }
apache/airflow: { memoryMiB: 4096 }
scylladb/scylla: { internal: true }
quay.io/coreos/etcd: { internal: true, port: 2379 }
zookeeper: { internal: true, port: 2181 }
redis/redis-stack-server: { internal: true, port: 6379 }
redis/redis-stack: { internal: true, port: 6379 }
pgautoupgrade/pgautoupgrade:
  { portFrom: [PGPORT], internal: true, port: 5432, data: [/var/lib/postgresql], passwords: [POSTGRES_PASSWORD] }
mysql/mysql-server: { portFrom: [MYSQL_TCP_PORT], internal: true, port: 3306, data: [/var/lib/mysql] }
ghcr.io/immich-app/immich-machine-learning: { port: 3003, outbound: [443], memoryMiB: 4096 }
guacamole/guacd: { port: 4822 }
mcr.microsoft.com/azure-sql-edge: { port: 1433, internal: true, memoryMiB: 2000 }
nats: { port: 4222 }
couchdb: { port: 5984 }
neo4j: { port: 7687 }
ghcr.io/karakeep-app/karakeep-chrome: { outbound: [80, 443] }
langfuse/langfuse-worker: { memoryMiB: 2048 }
clickhouse/clickhouse-server: { memoryMiB: 2048 }
solr: { memoryMiB: 2048 }
opensearch: { memoryMiB: 2048 }
quay.io/debezium/connect: { memoryMiB: 3072 }
netboxcommunity/netbox: { memoryMiB: 2048 }
