#!/bin/sh
# Runs the server as the user redis, with its data where the image's folder of work is.
set -e

case ${1:-} in -* | *.conf) set -- redis-server "$@" ;; esac
[ "$1" = redis-server ] || exec "$@"

if [ "$(id -u)" = 0 ]; then
  find . ! -user redis -exec chown redis {} +
  exec setpriv --reuid=redis --regid=redis --init-groups "$0" "$@"
fi
umask 0077
shift
config=
case ${1:-} in *.conf) config=$1 && shift ;; esac
# The official image's program is compiled to let others in without a password, and Debian's is not.
exec redis-server ${config:+"$config"} --protected-mode no "$@"
