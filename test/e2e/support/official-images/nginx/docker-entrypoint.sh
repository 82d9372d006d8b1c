#!/bin/sh
# Lets scripts prepare the server. It steps down from root by itself, in its workers.
set -e

if [ "$1" = nginx ]; then
  for script in /docker-entrypoint.d/*.sh; do
    [ ! -x "$script" ] || "$script"
  done
fi
exec "$@"
