#!/bin/sh
## Follows postgres.sh. It is a file of its own, as the pods of dumps do not need it.

## Prints the connections of clients and the three oldest open transactions, as JSON.
activity() {
  PGCONNECT_TIMEOUT=5 sql <<'SQL'
WITH clients AS (SELECT * FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid())
SELECT json_build_object(
  'used', (SELECT count(*) FROM clients),
  'limit', current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int,
  'statements', (SELECT coalesce(json_agg(oldest), '[]') FROM (
    SELECT pid, extract(epoch FROM now() - xact_start)::int AS seconds, state, query AS text FROM clients
      WHERE xact_start IS NOT NULL AND application_name <> 'postgres_exporter' ORDER BY xact_start LIMIT 3) oldest))
SQL
}
