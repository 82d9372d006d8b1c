#!/bin/sh
## Follows fill.sh. FILL_FORMAT: `sql` or `custom`. FILL_ROLES: the roles that the dump mentions, one a line.
# shellcheck disable=SC2154

## Runs statements in a database. psql quotes the names.
in_database() {
  PGDATABASE=$1 sql --set target="$target" --set source="$source" --set app="${app:-$PGUSER}" --set roles="${roles:-}"
}

## Leaves out what fails only because this server is another one. Rows stay as they are.
portable() {
  # psql knows \restrict since August 2025.
  if sql --command '\restrict key' </dev/null 2>/dev/null; then set --; else set -- -e '/^\\(un)?restrict [0-9A-Za-z]+$/d'; fi
  # The DROP statements of --clean precede the first role or object.
  if [ "$FILL_SCOPE" = server ]; then
    set -- "$@" -e '1,/^-- (Roles|Databases)$/{/^DROP /d;}' -e '/^-- Role memberships$/,/^-- Databases$/s/ GRANTED BY .*;$/;/'
  else
    set -- "$@" -e '1,/^-- (Data for )?Name: /{/^(DROP |ALTER |SELECT pg_catalog\.lo_unlink\()/d;}'
  fi
  LC_ALL=C sed -E -e '/^COPY .* FROM stdin;$/,/^\\\.$/b' -e '/^SET transaction_timeout = 0;$/d' "$@" \
    -e '/^-- Name: (SCHEMA )?"?(public|heroku_ext)"?; Type: SCHEMA;/,/^$/{/^$/{n;s/^CREATE SCHEMA /&IF NOT EXISTS /;};}'
}

## The role of an app that does not log in as the superuser: the database's owner, or else one that may create schemas in it.
app_role() {
  in_database postgres <<'SQL'
SELECT rolname FROM pg_database d, pg_roles r
  WHERE datname = :'target' AND NOT rolsuper AND (r.oid = datdba OR rolcanlogin AND has_database_privilege(r.oid, d.oid, 'CREATE'))
  ORDER BY r.oid <> datdba, r.oid LIMIT 1
SQL
}

drop_database() {
  PGDATABASE=template1 sql --output /dev/null --set name="$1" <<'SQL'
SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = :'name';
DROP DATABASE IF EXISTS :"name";
SQL
}

create_database() {
  PGDATABASE=template1 sql --set name="$1" <<'SQL'
SELECT format('CREATE DATABASE %I TEMPLATE template0', :'name') WHERE :'name' NOT IN (SELECT datname FROM pg_database) \gexec
SQL
}

rename_source() {
  [ "$source" != "$target" ] || return 0
  drop_database "$target"
  echo 'ALTER DATABASE :"source" RENAME TO :"target"' | in_database template1
  create_database postgres
}

## The roles of this server keep their passwords, also those that the dump has or lacks.
fill_server() {
  pg_dumpall --no-password --roles-only >"$TMPDIR/roles.sql"
  drop_database postgres
  create_database postgres
  portable <&3 | load
  # Most of them exist, so their CREATE ROLE fails.
  sql --set ON_ERROR_STOP=0 --file "$TMPDIR/roles.sql" >/dev/null 2>&1
  rename_source
}

read_dump() {
  if [ "$FILL_FORMAT" = custom ]; then pg_restore --no-owner --no-acl --no-tablespaces --file - <&3; else cat <&3; fi && touch "$TMPDIR/whole"
}

## The dump's roles exist only during the load, so that none of its statements is rewritten. Those that a policy names must stay.
## Until then they are superusers without a login, as no other role can own an event trigger.
fill_one() {
  roles=$FILL_ROLES
  roles=$(echo "SELECT unnest(string_to_array(:'roles', E'\\n')) EXCEPT SELECT rolname::text FROM pg_roles" | in_database postgres)
  drop_database "$target"
  create_database "$target"
  in_database "$target" <<'SQL'
SELECT format('CREATE ROLE %I SUPERUSER', unnest(string_to_array(:'roles', E'\n'))) \gexec
CREATE SCHEMA heroku_ext;
SQL
  first=$target
  # A dump of pg_dump --create makes its database, and connects to it.
  if [ "$FILL_FORMAT" = sql ] && [ -n "$source" ]; then drop_database "$target"; first=template1; else source=$target; fi
  read_dump | portable | PGDATABASE=$first PGOPTIONS="$PGOPTIONS -c timescaledb.restoring=on -c lc_messages=C" run_dump
  [ -e "$TMPDIR/whole" ] || refuse "the dump cannot be read to its end; download or create it again"
  rename_source
  echo ANALYZE | in_database "$target"
  [ -z "${SECOND_ATTEMPT:-}" ] || remove_function_paths
  # Heroku's event triggers call functions that only its servers have. Its apps find the extensions by their search_path.
  in_database "$target" <<'SQL'
SET session_replication_role = replica;
DROP SCHEMA IF EXISTS _heroku CASCADE;
SELECT CASE WHEN EXISTS (SELECT FROM pg_depend WHERE refclassid = n.tableoid AND refobjid = n.oid)
    THEN format('ALTER DATABASE %I SET search_path = "$user", public, heroku_ext; GRANT USAGE ON SCHEMA heroku_ext TO PUBLIC', :'target')
    ELSE 'DROP SCHEMA heroku_ext' END
  FROM pg_namespace n WHERE nspname = 'heroku_ext' \gexec
SELECT format('REASSIGN OWNED BY %1$I TO CURRENT_USER; ALTER ROLE %1$I NOSUPERUSER', unnest(string_to_array(:'roles', E'\n'))) \gexec
SELECT format('DROP OWNED BY %I', rolname), format('DROP ROLE %I', rolname) FROM pg_roles r
  WHERE rolname = ANY (string_to_array(:'roles', E'\n')) AND NOT EXISTS (SELECT FROM pg_policy WHERE r.oid = ANY (polroles)) \gexec
SQL
}

## If the dump lets the app's role write to no table, that role becomes the owner of all objects but those of extensions.
give_to_app() {
  in_database "$target" <<'SQL'
SET session_replication_role = replica;
ALTER DATABASE :"target" OWNER TO :"app";
WITH objects AS (
  SELECT tableoid, oid, 'SCHEMA' AS kind FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema$)'
  UNION ALL SELECT tableoid, oid, 'TABLE' FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
  UNION ALL SELECT tableoid, oid, 'ROUTINE' FROM pg_proc WHERE oid >= 16384
  UNION ALL SELECT tableoid, oid, 'TYPE' FROM pg_type WHERE oid >= 16384
  UNION ALL SELECT 'pg_largeobject'::regclass, oid, 'LARGE OBJECT' FROM pg_largeobject_metadata
), own AS (
  -- A row type, an array type or a column's sequence follows its owner. A partition does not.
  SELECT * FROM objects o WHERE NOT EXISTS (SELECT FROM pg_depend WHERE classid = o.tableoid AND objid = o.oid AND objsubid = 0
    AND (deptype IN ('e', 'i') OR deptype = 'a' AND refobjsubid > 0))
)
SELECT format('ALTER %s %s OWNER TO %I', kind, (pg_identify_object(tableoid, oid, 0)).identity, :'app') FROM own
  WHERE NOT EXISTS (SELECT FROM own WHERE kind = 'TABLE' AND has_table_privilege(:'app', oid, 'INSERT')) \gexec
SQL
}

## Prints the roles that can log in, and use a table of the app's database.
table_users() {
  in_database "$target" <<'SQL'
SELECT rolname FROM pg_roles r WHERE rolcanlogin AND EXISTS (SELECT FROM pg_class c
  WHERE c.oid >= 16384 AND relkind IN ('r', 'p') AND has_table_privilege(r.oid, c.oid, 'SELECT, INSERT') AND NOT rolsuper)
SQL
}

fill() {
  without_timeouts
  PGOPTIONS="$PGOPTIONS -c client_min_messages=warning -c default_transaction_read_only=off -c log_statement=none"
  named=$(setting POSTGRES_DB)
  others=$(sql --command "SELECT datname FROM pg_database WHERE NOT datistemplate AND datname NOT IN ('postgres', current_user)")
  if [ "$FILL_SCOPE" = server ]; then
    # The app of a service that names no database may have created its own.
    choose_target "$(echo "${named:-$PGUSER}" | grep -vx postgres || true)" ""
  else
    [ -n "$FILL_INTO$named" ] || [ -z "$others" ] || has_line "$others" "$FILL_DATABASES" ||
      refuse "the service has no POSTGRES_DB, and its server has the databases $PGUSER, $(listed "$others"); name the one to replace with --into"
    choose_target "${named:-$PGUSER}" "$others"
  fi
  app=$(app_role)
  users=$([ -z "$target" ] || table_users 2>/dev/null || true)
  if [ "$FILL_SCOPE" = server ]; then fill_server; else fill_one; fi
  [ -z "$app" ] || give_to_app
  [ -z "$users" ] || users=$(printf '%s\n' "$users" | grep -vxF -e "$(table_users)" || true)
  [ -z "$users" ] || note "warning: the dump grants nothing to $(listed "$users"), which could use tables of $target before; grant that again"
}
