#!/bin/bash
# Runs RabbitMQ's programs as the user rabbitmq, with the cookie by which members know each other.
set -eu

case $1 in rabbitmq*) ours=yes ;; *) ours= ;; esac
if [ -n "$ours" ] && [ "$(id -u)" = 0 ]; then
  find /var/lib/rabbitmq ! -user rabbitmq -exec chown rabbitmq {} +
  exec setpriv --reuid=rabbitmq --regid=rabbitmq --init-groups "$0" "$@"
fi
cookie=/var/lib/rabbitmq/.erlang.cookie
if [ -n "${RABBITMQ_ERLANG_COOKIE:-}" ] && [ ! -e "$cookie" ]; then
  (umask 0077 && echo "$RABBITMQ_ERLANG_COOKIE" >"$cookie")
fi
# A host name with a dot needs long names on all members.
[ "$(hostname)" = "$(hostname -s)" ] || export RABBITMQ_USE_LONGNAME="${RABBITMQ_USE_LONGNAME:-true}"
exec "$@"
