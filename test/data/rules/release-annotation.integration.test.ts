import { it } from "vitest";
import { alertRules } from "../../../components/monitoring/alert-rules.ts";
import { withRelease } from "../../../src/plan/monitoring/rules/index.ts";
import { isMissing } from "../../support/missing-program.ts";
import { promtool, testRules } from "../../support/promtool.ts";

const labels =
  'namespace="apps", annotation_quorum_dev_release="release 7 (3f2a1c9)", annotation_quorum_dev_released_at="120"';

it.skipIf(isMissing(promtool)).each([
  [`kube_namespace_annotations{${labels}}`, "release 7 (3f2a1c9), 10m ago"],
  [`kube_service_annotations{service="db", ${labels}}`, "release 7 (3f2a1c9), 10m ago"],
  ['kube_namespace_annotations{namespace="apps", annotation_quorum_dev_release="release 6"}', "release 6"],
  [`kube_namespace_annotations{${labels.replace("apps", "other")}}`, ""],
])("with %s, an alert has the release %j", (series, release) => {
  const down = {
    exp_labels: { severity: "critical", namespace: "apps", service: "shop" },
    exp_annotations: {
      summary: "Service shop is down",
      description: "No pod of apps/shop is available, so its visitors and clients get no answer.",
      runbook_url: "docs/runbooks/service-down.md",
      release,
    },
  };
  const up = 'up{job="business-metrics", namespace="apps", service="shop", pod="shop-1"}';
  const input = [series, 'quorum:service_info{namespace="apps", service="shop"}'].map((name) => ({
    series: name,
    values: "1x30",
  }));
  const test = {
    interval: "30s",
    input_series: [...input, { series: up, values: "0x30" }],
    alert_rule_test: [{ eval_time: "12m", alertname: "ServiceDown", exp_alerts: [down] }],
  };
  const file = {
    evaluation_interval: "30s",
    group_eval_order: ["quorum-services-series", "quorum-services"],
    tests: [test],
  };
  testRules(file, { services: withRelease("services", alertRules()["services"] ?? "") });
});
