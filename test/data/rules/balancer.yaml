# Each alert on the API servers' load balancer, firing and quiet. As for test/data/rules/api-server.yaml, the test adds the rules generated
# from a configuration, here with the address 192.0.2.200.
rule_files: [balancer.yaml, nodes.yaml, configured-scrapes.yaml]
evaluation_interval: 1m
group_eval_order: [quorum-prometheus-configured, quorum-nodes-series, quorum-balancer]
tests:
  - name: one HAProxy is down, and both others exclude one API server
    interval: 1m
    input_series:
      - series: 'up{job="haproxy", node="a"}'
        values: 1x5 0x20
      - series: 'up{job="haproxy", node="b"}'
        values: 1x30
      - series: 'haproxy_server_status{job="haproxy", node="b", proxy="ready", server="a", state="UP"}'
        values: 1x5 0x20
      - series: 'haproxy_server_status{job="haproxy", node="c", proxy="ready", server="a", state="UP"}'
        values: 1x5 0x20
      - series: 'haproxy_server_status{job="haproxy", node="b", proxy="ready", server="a", state="DOWN"}'
        values: 0x5 1x20
      - series: 'haproxy_server_status{job="haproxy", node="b", proxy="ready", server="b", state="UP"}'
        values: 1x30
      - series: 'haproxy_server_status{job="haproxy", node="b", proxy="answering", server="b", state="UP"}'
        values: 0x30
    alert_rule_test:
      - { eval_time: 9m, alertname: BalancerDown, exp_alerts: [] }
      - eval_time: 12m
        alertname: BalancerDown
        exp_alerts:
          - exp_labels: { job: haproxy, node: a, severity: warning }
            exp_annotations:
              summary: HAProxy on a is down
              description: >-
                Prometheus has been unable to scrape HAProxy on a for 5 minutes. The API remains available while another
                host's HAProxy is running, to which the virtual IP moves.
              runbook_url: docs/runbooks/balancer.md
      - { eval_time: 7m, alertname: BalancerServerDown, exp_alerts: [] }
      - eval_time: 10m
        alertname: BalancerServerDown
        exp_alerts:
          - exp_labels: { server: a, severity: warning }
            exp_annotations:
              summary: API server a is down in the load balancer
              description: >-
                For 2 HAProxy instances, the API server a has not been ready for 3 minutes. The others still serve, with
                a lower failure tolerance.
              runbook_url: docs/runbooks/balancer.md
      - { eval_time: 15m, alertname: BalancerNoServer, exp_alerts: [] }
  - name: no API server is ready
    interval: 1m
    input_series:
      - series: 'haproxy_server_status{job="haproxy", node="a", proxy="ready", server="a", state="UP"}'
        values: 1x5 0x20
      - series: 'haproxy_server_status{job="haproxy", node="a", proxy="ready", server="b", state="UP"}'
        values: 1x5 0x20
    alert_rule_test:
      - { eval_time: 6m, alertname: BalancerNoServer, exp_alerts: [] }
      - eval_time: 8m
        alertname: BalancerNoServer
        exp_alerts:
          - exp_labels: { job: haproxy, severity: critical }
            exp_annotations:
              summary: The load balancer has no healthy API server
              description: >-
                No HAProxy has had a ready API server for a minute: etcd may have lost its quorum. API servers that
                accept connections still serve reads from their cache, but no writes.
              runbook_url: docs/runbooks/balancer.md
      - { eval_time: 15m, alertname: BalancerServerDown, exp_alerts: [] }
  - name: the address moves within a scrape; then no host has it
    interval: 1m
    input_series:
      - series: 'up{job="node-exporter", node="a"}'
        values: 1x30
      - series: 'node_network_address_info{job="node-exporter", node="a", device="eth0", address="192.0.2.1"}'
        values: 1x30
      - series: 'node_network_address_info{job="node-exporter", node="a", device="eth0", address="192.0.2.200"}'
        values: 1x5 stale
      - series: 'node_network_address_info{job="node-exporter", node="b", device="eth0", address="192.0.2.200"}'
        values: _x6 1x5 stale
    alert_rule_test:
      - { eval_time: 11m, alertname: BalancerAddressNowhere, exp_alerts: [] }
      - { eval_time: 11m, alertname: BalancerAddressTwice, exp_alerts: [] }
      - eval_time: 16m
        alertname: BalancerAddressNowhere
        exp_alerts:
          - exp_labels: { address: 192.0.2.200, severity: critical }
            exp_annotations:
              summary: No host holds the virtual IP 192.0.2.200 of the API
              description: >-
                No running host has had the virtual IP 192.0.2.200 for 2 minutes: clients that use it, such as kubelets,
                cannot connect to the API.
              runbook_url: docs/runbooks/balancer.md
  - name: two hosts have it; another address on two interfaces of one host does not count
    interval: 1m
    input_series:
      - series: 'up{job="node-exporter", node="a"}'
        values: 1x30
      - series: 'node_network_address_info{job="node-exporter", node="a", device="eth0", address="192.0.2.200"}'
        values: 1x30
      - series: 'node_network_address_info{job="node-exporter", node="b", device="eth0", address="192.0.2.200"}'
        values: _x5 1x20
      - series: 'node_network_address_info{job="node-exporter", node="a", device="docker0", address="172.17.0.1"}'
        values: 1x30
      - series: 'node_network_address_info{job="node-exporter", node="b", device="docker0", address="172.17.0.1"}'
        values: 1x30
    alert_rule_test:
      - { eval_time: 6m, alertname: BalancerAddressTwice, exp_alerts: [] }
      - eval_time: 9m
        alertname: BalancerAddressTwice
        exp_alerts:
          - exp_labels: { address: 192.0.2.200, severity: critical }
            exp_annotations:
              summary: 2 hosts hold the virtual IP 192.0.2.200 of the API
              description: >-
                2 hosts have had the virtual IP 192.0.2.200 at the same time for 2 minutes, because keepalived receives
                no VRRP packets from the others. Connections fail.
              runbook_url: docs/runbooks/balancer.md
      - { eval_time: 15m, alertname: BalancerAddressNowhere, exp_alerts: [] }
  - name: a HAProxy is down with its node
    interval: 1m
    input_series:
      - series: 'up{job="haproxy", node="a"}'
        values: 0x30
      - series: 'up{job="kubelet", node="a"}'
        values: 0x30
    alert_rule_test:
      - { eval_time: 25m, alertname: BalancerDown, exp_alerts: [] }
  - name: no host is scraped, so none is known to have it
    interval: 1m
    input_series:
      - series: 'up{job="node-exporter", node="a"}'
        values: 0x30
      - series: 'up{job="haproxy", node="a"}'
        values: 1x30
    alert_rule_test:
      - { eval_time: 15m, alertname: BalancerAddressNowhere, exp_alerts: [] }
      - { eval_time: 15m, alertname: BalancerDown, exp_alerts: [] }
