# Each alert on databases, firing and quiet, on series as their exporters write them.
rule_files: [database-exporters.yaml]
evaluation_interval: 1m
tests:
  - name: logins that begin to fail, but not those that never worked, or of a database without pods
    interval: 1m
    input_series:
      - series: pg_up{job="quorum-databases", namespace="apps", service="db", pod="a"}
        values: 1x2 0x10
      - series: redis_up{job="quorum-databases", namespace="apps", service="cache", pod="a"}
        values: 1x2 0x10
      - series: redis_up{job="quorum-databases", namespace="apps", service="acl", pod="a"}
        values: 0x12
      - series: pg_up{job="quorum-databases", namespace="apps", service="paused", pod="a"}
        values: 1x2 0x10
      - series: service:pods_available:sum{namespace="apps", service="paused"}
        values: 1x2 0x10
    alert_rule_test:
      - { eval_time: 5m, alertname: DatabaseLoginFails, exp_alerts: [] }
      - eval_time: 6m
        alertname: DatabaseLoginFails
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: db }
            exp_annotations:
              summary: Database db refuses logins, so requests that need it fail
              description: The exporter of apps/db has been unable to log in for three minutes, although it could before.
              runbook_url: docs/runbooks/database-login.md
          - exp_labels: { severity: critical, namespace: apps, service: cache }
            exp_annotations:
              summary: Database cache refuses logins, so requests that need it fail
              description: The exporter of apps/cache has been unable to log in for three minutes, although it could before.
              runbook_url: docs/runbooks/database-login.md
  - name: connections that rise and run out while pg_up stays 1; vacuum and a second exporter add none
    interval: 1m
    input_series:
      - series: pg_up{job="quorum-databases", namespace="apps", service="db", pod="a"}
        values: 1x20
      - series: pg_stat_activity_count{job="quorum-databases", namespace="apps", service="db", pod="a", backend_type="client backend"}
        values: 49x4 84x4 99x5
      - series: pg_settings_max_connections{job="quorum-databases", namespace="apps", service="db", pod="a"}
        values: 103x20
      - series: pg_settings_superuser_reserved_connections{job="quorum-databases", namespace="apps", service="db", pod="a"}
        values: 3x20
      - series: pg_stat_activity_count{job="quorum-databases", namespace="apps", service="db", pod="b", backend_type="client backend"}
        values: 49x4
      - series: pg_settings_max_connections{job="quorum-databases", namespace="apps", service="db", pod="b"}
        values: 103x20
      - series: pg_settings_superuser_reserved_connections{job="quorum-databases", namespace="apps", service="db", pod="b"}
        values: 3x20
      - series: pg_stat_activity_count{job="quorum-databases", namespace="apps", service="db", pod="a", backend_type="autovacuum worker"}
        values: 40x20
      - series: redis_connected_clients{job="quorum-databases", namespace="apps", service="cache", pod="a"}
        values: 1x4 90x20
      - series: redis_max_clients{job="quorum-databases", namespace="apps", service="cache", pod="a"}
        values: 100x20
    alert_rule_test:
      - { eval_time: 4m, alertname: DatabaseConnectionsHigh, exp_alerts: [] }
      - eval_time: 9m
        alertname: DatabaseConnectionsHigh
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, service: db }
            exp_annotations:
              summary: Database db is running out of connections; visitors notice nothing yet
              description: apps/db uses 85% of the connections that it allows its clients.
              runbook_url: docs/runbooks/database-connections.md
          - exp_labels: { severity: warning, namespace: apps, service: cache }
            exp_annotations:
              summary: Database cache is running out of connections; visitors notice nothing yet
              description: apps/cache uses 90% of the connections that it allows its clients.
              runbook_url: docs/runbooks/database-connections.md
      - eval_time: 12m
        alertname: DatabaseConnectionsHigh
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, service: db }
            exp_annotations:
              summary: Database db is running out of connections; visitors notice nothing yet
              description: apps/db uses 100% of the connections that it allows its clients.
              runbook_url: docs/runbooks/database-connections.md
          - exp_labels: { severity: warning, namespace: apps, service: cache }
            exp_annotations:
              summary: Database cache is running out of connections; visitors notice nothing yet
              description: apps/cache uses 90% of the connections that it allows its clients.
              runbook_url: docs/runbooks/database-connections.md
          - exp_labels: { severity: critical, namespace: apps, service: db }
            exp_annotations:
              summary: Database db has no connection left, so requests that need a new one fail
              description: apps/db uses all connections that it allows its clients.
              runbook_url: docs/runbooks/database-connections.md
  - name: a long transaction, but not that of a dump
    interval: 1m
    input_series:
      - series: pg_stat_activity_max_tx_duration{job="quorum-databases", namespace="apps", service="db", pod="a", backend_type="client backend", application_name="shop"}
        values: 0+60x20
      - series: pg_stat_activity_max_tx_duration{job="quorum-databases", namespace="apps", service="dumped", pod="a", backend_type="client backend", application_name="pg_dump"}
        values: 0+60x20
    alert_rule_test:
      - { eval_time: 15m, alertname: DatabaseTransactionLong, exp_alerts: [] }
      - eval_time: 16m
        alertname: DatabaseTransactionLong
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, service: db }
            exp_annotations:
              summary: A transaction in database db stays open, so requests may wait for its locks
              description: A transaction in apps/db has been open for 16m 0s. Until it ends, vacuum cannot remove old rows.
              runbook_url: docs/runbooks/database-connections.md
  - name: data and log fill the volume, also while PostgreSQL reports no sizes
    interval: 1m
    input_series:
      - series: pg_database_size_bytes{job="quorum-databases", namespace="apps", service="db", pod="a", datname="a"}
        values: 100x2 450 stale
      - series: pg_database_size_bytes{job="quorum-databases", namespace="apps", service="db", pod="a", datname="b"}
        values: 300x3 stale
      - series: pg_wal_size_bytes{job="quorum-databases", namespace="apps", service="db", pod="a"}
        values: 200x3 stale
      - series: quorum:database_capacity_bytes{namespace="apps", service="db"}
        values: 1000x20
    alert_rule_test:
      - { eval_time: 4m, alertname: DatabaseAlmostFull, exp_alerts: [] }
      - eval_time: 9m
        alertname: DatabaseAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, service: db }
            exp_annotations:
              summary: Database db is filling up; visitors notice nothing yet
              description: The data of apps/db takes 95% of its volume or, for Redis and Valkey, of its memory.
              runbook_url: docs/runbooks/database-full.md
          - exp_labels: { severity: critical, namespace: apps, service: db }
            exp_annotations:
              summary: Database db is almost full, so requests that write are about to fail
              description: The data of apps/db takes 95% of its volume or, for Redis and Valkey, of its memory.
              runbook_url: docs/runbooks/database-full.md
  - name: a failed scrape does not make a full cache page
    interval: 1m
    input_series:
      - series: redis_memory_used_bytes{job="quorum-databases", namespace="apps", service="cache"}
        values: 950x2 stale
      - series: redis_memory_max_bytes{job="quorum-databases", namespace="apps", service="cache"}
        values: 950x2 stale
      - series: redis_instance_info{job="quorum-databases", namespace="apps", service="cache", maxmemory_policy="allkeys-lru"}
        values: 1x2 stale
      - series: quorum:database_capacity_bytes{namespace="apps", service="cache"}
        values: 1000x20
    alert_rule_test:
      - { eval_time: 8m, alertname: DatabaseAlmostFull, exp_alerts: [] }
      - { eval_time: 14m, alertname: DatabaseAlmostFull, exp_alerts: [] }
  - name: Redis near its limit or its maxmemory, unless it evicts keys there
    interval: 1m
    input_series:
      - series: redis_memory_used_bytes{job="quorum-databases", namespace="apps", service="limit", pod="a"}
        values: 850x20
      - series: redis_memory_max_bytes{job="quorum-databases", namespace="apps", service="limit", pod="a"}
        values: 0x20
      - series: redis_instance_info{job="quorum-databases", namespace="apps", service="limit", pod="a", maxmemory_policy="noeviction"}
        values: 1x20
      - series: quorum:database_capacity_bytes{namespace="apps", service="limit"}
        values: 1000x20
      - series: redis_memory_used_bytes{job="quorum-databases", namespace="apps", service="queue", pod="a"}
        values: 425x20
      - series: redis_memory_max_bytes{job="quorum-databases", namespace="apps", service="queue", pod="a"}
        values: 500x20
      - series: redis_instance_info{job="quorum-databases", namespace="apps", service="queue", pod="a", maxmemory_policy="noeviction"}
        values: 1x20
      - series: quorum:database_capacity_bytes{namespace="apps", service="queue"}
        values: 1000x20
      - series: redis_memory_used_bytes{job="quorum-databases", namespace="apps", service="cache", pod="a"}
        values: 900x20
      - series: redis_memory_max_bytes{job="quorum-databases", namespace="apps", service="cache", pod="a"}
        values: 900x20
      - series: redis_instance_info{job="quorum-databases", namespace="apps", service="cache", pod="a", maxmemory_policy="allkeys-lru"}
        values: 1x20
      - series: quorum:database_capacity_bytes{namespace="apps", service="cache"}
        values: 1000x20
      - series: redis_memory_used_bytes{job="quorum-databases", namespace="apps", service="large", pod="a"}
        values: 850x20
      - series: redis_memory_max_bytes{job="quorum-databases", namespace="apps", service="large", pod="a"}
        values: 2000x20
      - series: redis_instance_info{job="quorum-databases", namespace="apps", service="large", pod="a", maxmemory_policy="allkeys-lru"}
        values: 1x20
      - series: quorum:database_capacity_bytes{namespace="apps", service="large"}
        values: 1000x20
    alert_rule_test:
      - eval_time: 4m
        alertname: DatabaseAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, service: limit }
            exp_annotations:
              summary: Database limit is filling up; visitors notice nothing yet
              description: The data of apps/limit takes 85% of its volume or, for Redis and Valkey, of its memory.
              runbook_url: docs/runbooks/database-full.md
          - exp_labels: { severity: warning, namespace: apps, service: queue }
            exp_annotations:
              summary: Database queue is filling up; visitors notice nothing yet
              description: The data of apps/queue takes 85% of its volume or, for Redis and Valkey, of its memory.
              runbook_url: docs/runbooks/database-full.md
          - exp_labels: { severity: warning, namespace: apps, service: large }
            exp_annotations:
              summary: Database large is filling up; visitors notice nothing yet
              description: The data of apps/large takes 85% of its volume or, for Redis and Valkey, of its memory.
              runbook_url: docs/runbooks/database-full.md
