#!/bin/sh
## Follows postgres.sh. A dump empties search_path, so a function that names anything without its schema fails in a generated column, a
## constraint, an index or a materialized view. These functions load such a dump.
##
## Each function without a search_path gets one until the load has ended. A path for the whole session would change what the dump's own
## statements mean, and from PostgreSQL 17 on, CREATE INDEX ignores it. No role gains anything: one that can put a function on the path can
## also create a table whose constraint calls it, which every load runs as the superuser.

## Adds an event trigger to each database of a dump. The last schema of a path marks it as temporary.
with_function_paths() {
  cat >"${TMPDIR:-/tmp}/paths.sql" <<'SQL'
SET client_min_messages = warning;
DROP SCHEMA IF EXISTS quorum_restore CASCADE;
CREATE SCHEMA quorum_restore;
CREATE FUNCTION quorum_restore.set_paths() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog AS $$
DECLARE
  found_function record;
  others text := concat_ws(', ',
    (SELECT nullif(nullif(reset_val, ''), '""') FROM pg_settings WHERE name = 'search_path'),
    (SELECT string_agg(quote_ident(nspname), ', ' ORDER BY oid) FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema$|quorum_restore$)'),
    'quorum_restore');
BEGIN
  FOR found_function IN
    SELECT p.oid::regprocedure::text AS signature, pronamespace::regnamespace::text AS own
      FROM pg_proc p JOIN pg_language l ON l.oid = prolang
      WHERE p.oid >= 16384 AND prokind = 'f' AND lanname NOT IN ('c', 'internal') AND coalesce(proconfig::text, '') !~ 'search_path='
  LOOP
    PERFORM set_config('search_path', concat_ws(', ', 'pg_catalog', found_function.own, others), true);
    EXECUTE 'ALTER FUNCTION ' || found_function.signature || ' SET search_path FROM CURRENT';
    SET LOCAL search_path = pg_catalog;
  END LOOP;
END $$;
CREATE EVENT TRIGGER quorum_restore ON ddl_command_end WHEN TAG IN ('CREATE FUNCTION', 'CREATE EXTENSION')
  EXECUTE FUNCTION quorum_restore.set_paths();
SQL
  LC_ALL=C sed -e '/^COPY .* FROM stdin;$/,/^\\\.$/b' -e '/^SET standard_conforming_strings = /!b' -e n \
    -e "/^SELECT pg_catalog.set_config('search_path', '', false);\$/r ${TMPDIR:-/tmp}/paths.sql"
}

remove_function_paths() {
  names=$(sql --command 'SELECT datname FROM pg_database WHERE datallowconn')
  printf '%s\n' "$names" | while IFS= read -r name; do
    # As a replica, the session fires none of the database's own event triggers.
    PGDATABASE=$name sql <<'SQL'
SET search_path = '';
SET client_min_messages = warning;
SET default_transaction_read_only = off;
SET session_replication_role = replica;
DROP SCHEMA IF EXISTS quorum_restore CASCADE;
SELECT format('ALTER FUNCTION %s RESET search_path', oid::regprocedure) FROM pg_proc WHERE proconfig::text LIKE '%, quorum_restore"%' \gexec
SQL
  done
}
