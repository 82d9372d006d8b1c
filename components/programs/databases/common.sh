#!/bin/sh
## Start of each database's commands, which run in its image, with the service's variables, DATABASE_HOST and DATABASE_PORT. Each defines
## `dump`, which writes a consistent dump, and `load`, which reads it; and, if these defaults do not do, the other functions.
set -eu

## The first of these variables that is set, itself or by its `_FILE`.
setting() {
  for name in "$@"; do
    eval "value=\${$name:-} file=\${${name}_FILE:-}"
    if [ -n "$value" ]; then printf '%s' "$value"; return; fi
    if [ -n "$file" ]; then cat "$file"; return; fi
  done
}

## Like `setting`, but a change of a password gives the next value as NEW_<variable>, with MYSQL for MARIADB.
next_setting() {
  for name in "$@"; do
    eval "value=\${NEW_$name:-}"
    if [ -n "$value" ]; then printf '%s' "$value"; return; fi
  done
  setting "$@"
}

## Waits until a server whose port is open takes requests.
await_server() { :; }
## Ends what a dump that failed or was stopped has left in the server.
release() { :; }
## Gives the accounts that the image creates the passwords of `next_setting`.
set_passwords() { :; }
## Prints `accepted` or `rejected` for a login with the passwords of NEW_<variable>. It fails if the server does not answer.
try_passwords() { return 1; }
## Logs in over the network, and prints the number of rows of each table.
count_rows() { :; }
