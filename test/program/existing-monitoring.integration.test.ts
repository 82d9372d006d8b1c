import { describe, it } from "vitest";
import { stringify } from "yaml";
import { promtool, testRules } from "../support/promtool.ts";
import { objects, prometheus } from "./existing-monitoring-stack.ts";
import { isMissing } from "../support/missing-program.ts";

describe("a stack for the cluster's Prometheus", () => {
  it.skipIf(isMissing(promtool))(
    "alerts once on its own workloads, next to another stack and other teams",
    async () => {
      const rules: Record<string, string> = {};
      for (const name of ["shop", "blog"]) {
        const all = await objects({ existing: { prometheus } }, name);
        rules[name] = stringify(all["PrometheusRule/quorum"]?.["spec"]);
      }
      const down = (namespace: string, deployment: string) => [
        {
          series: `kube_deployment_spec_replicas{namespace="${namespace}", deployment="${deployment}"}`,
          values: "2x20",
        },
        {
          series: `kube_deployment_status_replicas_available{namespace="${namespace}", deployment="${deployment}"}`,
          values: "2x9 0x10",
        },
      ];
      const failing = (name: string, labels: string) => ({ series: `${name}{${labels}}`, values: "0+60x20" });
      const nginx = (namespace: string) =>
        failing(
          "nginx_ingress_controller_requests",
          `namespace="ingress", service="controller", exported_namespace="${namespace}", exported_service="web", status="500"`,
        );
      const alert = (alertname: string, namespace: string, name: string, severity: string) => ({
        labels: `{alertname="${alertname}", namespace="${namespace}", service="${name}", severity="${severity}"}`,
        value: 1,
      });
      const test = {
        interval: "1m",
        input_series: [
          ...[...down("shop", "web"), ...down("shop", "mail"), ...down("others", "web")],
          { series: 'up{job="business-metrics", namespace="blog", service="web"}', values: "1x20" },
          failing("http_server_requests_seconds_count", 'namespace="others", service="api", status="500"'),
          ...["blog", "others"].map(nginx),
        ],
        promql_expr_test: [
          {
            expr: 'count by (alertname, namespace, service, severity) (ALERTS{alertstate="firing"})',
            eval_time: "15m",
            exp_samples: [
              alert("ServiceDown", "shop", "web", "critical"),
              alert("ServiceDown", "shop", "mail", "warning"),
              alert("ServiceErrorsHigh", "blog", "web", "critical"),
            ],
          },
        ],
      };
      testRules({ tests: [test] }, rules);
    },
  );
});
