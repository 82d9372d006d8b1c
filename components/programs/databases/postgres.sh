#!/bin/sh
PGUSER=$(setting POSTGRES_USER)
PGPASSWORD=$(setting POSTGRES_PASSWORD)
export PGUSER="${PGUSER:-postgres}" PGPASSWORD PGHOST="$DATABASE_HOST" PGPORT="$DATABASE_PORT" PGDATABASE=postgres PGCONNECT_TIMEOUT=30
export PGOPTIONS='-c statement_timeout=0 -c lock_timeout=0'
sql() { psql --no-psqlrc --no-password --quiet --no-align --tuples-only --set ON_ERROR_STOP=1 --set VERBOSITY=terse "$@"; }

## Without --clean, the dump lacks the settings of the database `postgres`. Without the check, which PostgreSQL has from 14 on, a session
## that waits for a lock does not notice that its pod has ended, and keeps the locks that it has.
dump() {
  PGOPTIONS="$PGOPTIONS $(sql --command "SELECT '-c ' || name || '=1s' FROM pg_settings WHERE name = 'client_connection_check_interval'" </dev/null)"
  pg_dumpall --no-password --clean --if-exists
}

## Exit code 1: the server is still recovering.
await_server() {
  until pg_isready --quiet; do
    [ $? -eq 1 ] || return 1
    sleep 1
  done
}

## The first user exists, and keeps this cluster's password. Its statements precede the first database.
without_first_user() {
  role=$(sql --command 'SELECT quote_ident(current_user)' </dev/null)
  while IFS= read -r line; do
    case $line in
      "DROP ROLE IF EXISTS $role;" | "CREATE ROLE $role;" | "ALTER ROLE $role WITH "*) continue ;;
    esac
    printf '%s\n' "$line"
    [ "$line" != "-- Databases" ] || break
  done
  cat
}

run_dump() {
  if [ -n "${SECOND_ATTEMPT:-}" ]; then with_function_paths | sql --output /dev/null; return; fi
  code=0
  errors=$(sql --output /dev/null 2>&1) || code=$?
  [ -z "$errors" ] || printf '%s\n' "$errors" >&2
  case $errors in *ERROR:*"does not exist"*)
    echo "a function may name something without its schema, so the dump is loaded again with a search_path for its functions" >"${TMPDIR:-/tmp}/load-again" ;;
  esac
  return "$code"
}

## The app's limits must not end a long load. Older servers reject the names of newer settings.
without_timeouts() {
  PGOPTIONS="$PGOPTIONS $(sql --command "SELECT string_agg('-c ' || name || '=0', ' ') FROM pg_settings WHERE name IN ('idle_session_timeout', 'idle_in_transaction_session_timeout', 'transaction_timeout')" </dev/null)"
}

load() {
  without_timeouts
  # What the image's initialization, or a first attempt, has created.
  sql <<'SQL'
SET default_transaction_read_only = off;
ALTER DATABASE postgres OWNER TO CURRENT_USER;
SELECT format('ALTER DATABASE %I IS_TEMPLATE false', datname), format('DROP DATABASE %I', datname)
  FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1') \gexec
SELECT format('DROP OWNED BY %I CASCADE', rolname), format('DROP ROLE %I', rolname) FROM pg_roles WHERE oid >= 16384 \gexec
SQL
  # The first setting is what TimescaleDB needs for a restore; other servers ignore it.
  without_first_user | PGOPTIONS="$PGOPTIONS -c timescaledb.restoring=on -c lc_messages=C" run_dump
  vacuumdb --no-password --quiet --all --analyze-only
  [ -z "${SECOND_ATTEMPT:-}" ] || remove_function_paths
}

## For a drill without room for the rows and the large objects.
load_schema() { LC_ALL=C sed -e '/^COPY .* FROM stdin;$/,/^\\\.$/d' -e '/^SELECT pg_catalog\.lowrite(/d' | load; }

## The image trusts the loopback address, unless it was told not to.
set_passwords() {
  NEXT_PASSWORD=$(next_setting POSTGRES_PASSWORD)
  [ -n "$NEXT_PASSWORD" ] || return 0
  export NEXT_PASSWORD PGHOST=127.0.0.1
  sql --command '' 2>/dev/null || PGPASSWORD=$NEXT_PASSWORD
  sql <<'SQL'
SET log_statement = none;
SET log_min_duration_statement = -1;
SET log_min_error_statement = panic;
\set password `printenv NEXT_PASSWORD`
ALTER ROLE CURRENT_USER PASSWORD :'password';
SQL
}

## The pod's own address is one that the image does not trust.
try_passwords() {
  PGHOST=${POD_ADDRESS:-$PGHOST}
  pg_isready >&2 || return 1
  if PGPASSWORD=$NEW_POSTGRES_PASSWORD sql --command '' 2>/dev/null; then echo accepted; else echo rejected; fi
}

count_rows() {
  without_timeouts
  names=$(sql --command 'SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate')
  printf '%s\n' "$names" | while IFS= read -r name; do
    PGDATABASE=$name sql <<'SQL'
SELECT format('SELECT count(*) FROM ONLY %s', oid::regclass) FROM pg_class
  WHERE relkind = 'r' AND relpersistence <> 't' AND oid >= 16384 \gexec
SQL
  done
}
