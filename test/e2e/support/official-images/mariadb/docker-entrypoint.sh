#!/bin/bash
# For MariaDB and MySQL: makes a database where there is none yet, and runs the server.
set -euo pipefail

server=$(command -v mariadbd || command -v mysqld)
client=$(command -v mariadb || command -v mysql)
case ${1:-} in -*) ;; mariadbd | mysqld) shift ;; *) exec "$@" ;; esac
set -- "$server" --datadir=/var/lib/mysql --socket=/run/mysqld/mysqld.sock --skip-name-resolve "$@"
[ -d /var/lib/mysql/mysql ] && exec "$@"

root=${MARIADB_ROOT_PASSWORD:-${MYSQL_ROOT_PASSWORD:-}}
[ -z "${MARIADB_RANDOM_ROOT_PASSWORD:-${MYSQL_RANDOM_ROOT_PASSWORD:-}}" ] || root=$(cat /proc/sys/kernel/random/uuid)
database=${MARIADB_DATABASE:-${MYSQL_DATABASE:-}}
user=${MARIADB_USER:-${MYSQL_USER:-}}
if [[ $server == *mariadbd ]]; then
  mariadb-install-db --datadir=/var/lib/mysql --auth-root-authentication-method=normal --skip-test-db --skip-name-resolve
else
  "$@" --initialize-insecure
fi

# Only this script reaches the server until all is there.
"$@" --skip-networking &
query=("$client" --socket=/run/mysqld/mysqld.sock --user=root)
until "${query[@]}" --execute='DO 0' 2>/dev/null; do
  kill -0 $!
  sleep 0.2
done
{
  [ -z "$database" ] || echo "CREATE DATABASE \`$database\`; USE \`$database\`;"
  [ -z "$user" ] || echo "CREATE USER '$user'@'%' IDENTIFIED BY '${MARIADB_PASSWORD:-${MYSQL_PASSWORD:-}}'; GRANT ALL ON \`$database\`.* TO '$user'@'%';"
  cat /docker-entrypoint-initdb.d/*.sql 2>/dev/null || true
  echo "DROP USER IF EXISTS root@'127.0.0.1', root@'::1'; ALTER USER root@localhost IDENTIFIED BY '$root';"
  echo "CREATE USER root@'%' IDENTIFIED BY '$root'; GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION; SHUTDOWN;"
} | "${query[@]}"
wait
exec "$@"
