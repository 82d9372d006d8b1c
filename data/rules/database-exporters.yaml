# The exporters of src/plan/exporters/databases.ts. The recording rules give the metrics of all databases the same names.
groups:
  - name: quorum-databases
    rules:
      - record: database:up:max
        expr: max by (namespace, service) (pg_up{job="quorum-databases"} or redis_up{job="quorum-databases"})
      # When PostgreSQL has no connection left, pg_up stays 1 and pg_stat_database_numbackends disappears. pg_stat_activity_count comes
      # over a connection that the exporter keeps, and omits that one. During its rollout, two exporters report the same.
      - record: database:connections:sum
        expr: |
          max by (namespace, service) (
            1 + sum by (namespace, service, pod) (pg_stat_activity_count{job="quorum-databases", backend_type=~"client backend|"})
              or
            redis_connected_clients{job="quorum-databases"}
          )
      # Without the connections that only superusers get.
      - record: database:connections:limit
        expr: |
          max by (namespace, service) (
            pg_settings_max_connections{job="quorum-databases"} - pg_settings_superuser_reserved_connections{job="quorum-databases"}
              or
            redis_max_clients{job="quorum-databases"}
          )
      - record: database:connections:ratio
        expr: database:connections:sum / database:connections:limit
      # A dump is one transaction, however long it takes.
      - record: database:transaction_seconds:max
        expr: |
          max by (namespace, service) (
            pg_stat_activity_max_tx_duration{job="quorum-databases", backend_type=~"client backend|", application_name!~"pg_dump(all)?"}
          )
      - record: database:used:bytes
        expr: |
          max by (namespace, service) (
            sum by (namespace, service, pod) (pg_database_size_bytes{job="quorum-databases"})
              + on (namespace, service, pod)
            pg_wal_size_bytes{job="quorum-databases"}
              or
            redis_memory_used_bytes{job="quorum-databases"}
          )
      # Redis' maxmemory, if that is below the limit of its container. Like the size, it outlasts a failed scrape.
      - record: database:maxmemory:bytes
        expr: max by (namespace, service) (last_over_time(redis_memory_max_bytes{job="quorum-databases"}[10m]) > 0) < quorum:database_capacity_bytes
      # PostgreSQL reports no sizes while it has no connection left.
      - record: database:used:ratio
        expr: last_over_time(database:used:bytes[10m]) / (database:maxmemory:bytes or quorum:database_capacity_bytes)
      # A cache that evicts keys is meant to be full.
      - record: database:evicts:info
        expr: |
          max by (namespace, service) (
            last_over_time(redis_instance_info{job="quorum-databases", maxmemory_policy!="noeviction"}[10m])
          )
            and
          database:maxmemory:bytes
      # An exporter that has never logged in may lack the password, which says nothing about the app. ServiceDown reports a database
      # without pods, after the time that it gives a pod to start.
      - alert: DatabaseLoginFails
        expr: |
          database:up:max == 0
            and
          max_over_time(database:up:max[3d]) == 1
            unless
          service:pods_available:sum == 0
        for: 3m
        keep_firing_for: 2m
        labels:
          severity: critical
        annotations:
          summary: Database {{ $labels.service }} refuses logins, so requests that need it fail
          description: >-
            The exporter of {{ $labels.namespace }}/{{ $labels.service }} has been unable to log in for three minutes, although it could before.
          runbook_url: docs/runbooks/database-login.md
      - alert: DatabaseConnectionsHigh
        expr: database:connections:ratio >= 1
        for: 2m
        keep_firing_for: 2m
        labels:
          severity: critical
        annotations:
          summary: Database {{ $labels.service }} has no connection left, so requests that need a new one fail
          description: >-
            {{ $labels.namespace }}/{{ $labels.service }} uses all connections that it allows its clients.
          runbook_url: docs/runbooks/database-connections.md
      - alert: DatabaseConnectionsHigh
        expr: database:connections:ratio > 0.8
        for: 3m
        keep_firing_for: 2m
        labels:
          severity: warning
        annotations:
          summary: Database {{ $labels.service }} is running out of connections; visitors notice nothing yet
          description: >-
            {{ $labels.namespace }}/{{ $labels.service }} uses {{ $value | humanizePercentage }} of the connections that it allows its clients.
          runbook_url: docs/runbooks/database-connections.md
      - alert: DatabaseTransactionLong
        expr: database:transaction_seconds:max > 900
        keep_firing_for: 2m
        labels:
          severity: warning
        annotations:
          summary: A transaction in database {{ $labels.service }} stays open, so requests may wait for its locks
          description: >-
            A transaction in {{ $labels.namespace }}/{{ $labels.service }} has been open for {{ $value | humanizeDuration }}.
            Until it ends, vacuum cannot remove old rows.
          runbook_url: docs/runbooks/database-connections.md
      - alert: DatabaseAlmostFull
        expr: (database:used:ratio unless database:evicts:info) > 0.9
        for: 2m
        keep_firing_for: 2m
        labels:
          severity: critical
        annotations:
          summary: Database {{ $labels.service }} is almost full, so requests that write are about to fail
          description: >-
            The data of {{ $labels.namespace }}/{{ $labels.service }} takes {{ $value | humanizePercentage }} of its volume or, for Redis and
            Valkey, of its memory.
          runbook_url: docs/runbooks/database-full.md
      - alert: DatabaseAlmostFull
        expr: (database:used:ratio unless database:evicts:info) > 0.8
        for: 3m
        keep_firing_for: 2m
        labels:
          severity: warning
        annotations:
          summary: Database {{ $labels.service }} is filling up; visitors notice nothing yet
          description: >-
            The data of {{ $labels.namespace }}/{{ $labels.service }} takes {{ $value | humanizePercentage }} of its volume or, for Redis and
            Valkey, of its memory.
          runbook_url: docs/runbooks/database-full.md
