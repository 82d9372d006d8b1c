# The blackbox exporter requests each HTTP service with visitors: `check` is service for its Service, and public for its public URL.
# The check cookie only tells whether the public URL sets one.
groups:
  - name: quorum-sites
    rules:
      # 0 without a response. last_over_time ignores staleness, so a restart of the exporter resets no alert.
      - record: site:status:max
        expr: |
          max by (namespace, service, check, url) (last_over_time(probe_http_status_code{job="quorum-sites"}[2m]))
            unless on (namespace, service)
          (service:pods_wanted:sum == 0 or service:contained:info)
      # A public URL that redirects to itself, and sets no cookie with which a browser could get further.
      - record: site:loop:bool
        expr: |
          (site:status:max{check="public"} > 300 < 309 != 304) * 0 + 1
            and
          max by (namespace, service, check, url) (last_over_time(probe_failed_due_to_regex{job="quorum-sites", check="public"}[2m])) == 1
            unless on (namespace, service)
          last_over_time(probe_failed_due_to_regex{job="quorum-sites", check="cookie"}[2m]) == 1
      # At the public URL the status must be the Service's, which tells the app's 404 from the controller's; or 401, from a login in
      # front of the app.
      - record: site:up:bool
        expr: |
          0 * site:loop:bool
            or
          (
            site:status:max{check="service"} > 0 < 500
              or
            site:status:max{check="public"} == 401
              or
            (site:status:max{check="public"} > 0 < 500) == on (namespace, service) group_left ()
              max by (namespace, service) (site:status:max{check="service"})
          ) * 0 + 1
            or
          0 * site:status:max
      # Checks whose failure means an outage. A port may not speak HTTP, and some networks do not let pods reach their own public address.
      - record: site:proven:bool
        expr: |
          site:loop:bool
            or
          max_over_time(site:status:max{check="service"}[3d]) > bool 0
            or
          max_over_time(site:up:bool{check="public"}[3d])
      # ServiceDown reports a service without pods, after the time that it gives a pod to start.
      - alert: SiteDown
        expr: |
          site:status:max
            and
          site:up:bool == 0
            and
          site:proven:bool == 1
            unless on (namespace, service, check)
          label_replace(site:up:bool{check="service"} == 0, "check", "public", "", "")
            unless on (namespace, service)
          service:pods_available:sum == 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: >-
            Visitors of {{ $labels.service }} get {{ if eq $value 0.0 }}no response{{ else }}status {{ $value }}{{ end }}
            {{ if eq $labels.check "public" }}at its public URL{{ else }}from the app{{ end }}
          description: >-
            Requests for {{ $labels.url }} have failed for three minutes.
            {{ if and (gt $value 300.0) (lt $value 309.0) }}The URL redirects to itself, or where the Service does not. The app must serve
            plain HTTP, and trust the header X-Forwarded-Proto.{{ else if eq $labels.check "public" }}The Service {{ $labels.namespace }}/{{ $labels.service }} responds, so the cause is in
            front of it: DNS, the certificate, the load balancer or the ingress.{{ else }}They go directly to the Service
            {{ $labels.namespace }}/{{ $labels.service }}, so the cause is in the app or in what it calls.{{ end }}
          runbook_url: docs/runbooks/site-down.md
