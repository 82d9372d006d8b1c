import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { seriesPresence } from "../../../src/plan/monitoring/rules/series-presence.ts";

const rulesOf = (...rules: object[]) => stringify({ groups: [{ name: "rules", rules }] });
const canHave = seriesPresence({
  jobs: ["etcd", "kube-state-metrics", "shop-cert-manager"],
  rules: {
    nodes: rulesOf({ record: "node:busy", expr: 'rate(node_cpu{job="node-exporter"}[5m])' }),
    etcd: rulesOf(
      { record: "etcd:calls", expr: 'rate(calls{job="etcd"}[5m])' },
      { record: "etcd:calls:per_key", expr: "etcd:calls / on () keys" },
      { alert: "EtcdSlow", expr: "etcd:calls > 1", labels: { severity: "warning" } },
      { alert: "NodeBusy", expr: "node:busy > 1", labels: { severity: "critical" } },
    ),
    configured: rulesOf(
      { record: "quorum:cronjob_info", expr: "vector(1)", labels: { kind: "job" } },
      { record: "quorum:age", expr: "time() * on (cronjob) group_left (kind) quorum:cronjob_info" },
    ),
  },
});

describe("whether a query can have a result in a stack", () => {
  test.each([
    ["of a job that it scrapes", 'sum(rate(calls{job="etcd"}[5m]))', true],
    ["of one among several", 'up{job=~"etcd|haproxy"}', true],
    ["not of a job that it does not scrape", 'calls{job="haproxy"}', false],
    ["not of a job that is excluded by name", 'calls{job!~"etcd|kube-.*|shop-.*"}', false],
    ["of what is recorded from such series", "etcd:calls:per_key", true],
    ["not of what is recorded from others", "max(node:busy)", false],
    ["of a variable's selection", 'etcd:calls{node=~"$node"}', true],
    ["by a metric name without a job", "kube_pod_info", true],
    ["by the job of an add-on", "certmanager_certificate_ready_status", true],
    ["not by a metric name of a disabled component", "istio_requests_total", false],
    ["not if one side of a division is missing", 'calls{job="etcd"} / node:busy', false],
    ["if one side of an `or` exists", 'node:busy or calls{job="etcd"}', true],
    ["not if the other side is only a number", "count(node:busy) or vector(0)", false],
    ["regardless of `unless`", "etcd:calls unless node:busy", true],
    ["if it uses absent()", "absent(node:busy)", true],
    ["of a number", "vector(1)", true],
    ["of alerts that can fire", 'ALERTS{alertname=~"Etcd.*"}', true],
    ["not of alerts that cannot", 'ALERTS{alertname="NodeBusy"}', false],
    ["not of a severity that none of them has", 'ALERTS{alertname="EtcdSlow", severity="critical"}', false],
    ["of what the configuration records", 'quorum:cronjob_info{kind="job"}', true],
    ["not of another kind of it", 'quorum:cronjob_info{kind="backup"}', false],
    ["not of a series derived from another kind of it", 'quorum:age{kind="backup"}', false],
    ["not of what it would record if there were any", "quorum:one_off_job_info", false],
  ])("%s", (_what, expression, expected) => {
    expect(canHave(expression)).toBe(expected);
  });
});
