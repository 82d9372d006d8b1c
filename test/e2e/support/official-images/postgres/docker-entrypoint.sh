#!/bin/bash
# Makes a database where there is none yet, and runs the server as the user postgres.
set -euo pipefail

case ${1:-} in -*) set -- postgres "$@" ;; esac
[ "${1:-}" = postgres ] || exec "$@"

mkdir -p "$PGDATA"
if [ "$(id -u)" = 0 ]; then
  find "$PGDATA" /var/run/postgresql ! -user postgres -exec chown postgres {} +
  chmod 700 "$PGDATA"
  exec setpriv --reuid=postgres --regid=postgres --init-groups "$0" "$@"
fi
# The directory of a volume belongs to another user; initdb reports it.
chmod 700 "$PGDATA" 2>/dev/null || true
[ -s "$PGDATA/PG_VERSION" ] && exec "$@"

method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
if [ -z "${POSTGRES_PASSWORD:-}" ] && [ "$method" != trust ]; then
  echo "there is no database yet, and POSTGRES_PASSWORD is not set for one" >&2
  exit 1
fi
owner=${POSTGRES_USER:-postgres}
database=${POSTGRES_DB:-$owner}
initdb --username="$owner" --pwfile=<(echo "${POSTGRES_PASSWORD:-}") ${POSTGRES_INITDB_ARGS:-}
echo "host all all all $method" >>"$PGDATA/pg_hba.conf"

# Only this script reaches the server until all is there.
pg_ctl --wait start --options="-c listen_addresses=''"
query=(psql --set=ON_ERROR_STOP=1 --no-password --username="$owner")
[ "$database" = postgres ] || "${query[@]}" --dbname=postgres --set=name="$database" <<<'CREATE DATABASE :"name"'
for file in /docker-entrypoint-initdb.d/*; do
  case $file in
    *.sh) . "$file" ;;
    *.sql) "${query[@]}" --dbname="$database" --file="$file" ;;
  esac
done
pg_ctl --wait --mode=fast stop
exec "$@"
