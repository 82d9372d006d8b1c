#!/bin/bash
# Makes the first user where there is no database yet, and runs the server.
set -euo pipefail

case ${1:-} in -*) ;; mongod) shift ;; *) exec "$@" ;; esac
if [ -n "${MONGO_INITDB_ROOT_USERNAME:-}" ]; then
  set -- "$@" --auth
  if [ ! -e /data/db/WiredTiger ]; then
    # Only this script reaches the server until all is there.
    mongod --fork --bind_ip 127.0.0.1 --logpath /tmp/mongod.log
    HOME=/tmp mongosh --quiet --eval 'db.createUser({ user: process.env.MONGO_INITDB_ROOT_USERNAME, pwd: process.env.MONGO_INITDB_ROOT_PASSWORD, roles: ["root"] })' admin
    mongod --shutdown
  fi
fi
exec mongod --bind_ip_all "$@"
