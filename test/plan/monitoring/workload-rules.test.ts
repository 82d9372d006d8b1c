import { parseConfig } from "../../../src/config/parse.ts";
import { stackSections } from "../../support/stack-sections.ts";
import { describe, expect, it } from "vitest";
import { ingressBackends, quietRelabelling, workloadRules } from "../../../src/plan/monitoring/rules/index.ts";
import { stackWorkloads } from "../../../src/plan/workloads/index.ts";
import { parseYaml } from "../../../src/plan/util/index.ts";

const metadata = (name: string) => ({ name, namespace: "apps" });
const pods = (app: string) => ({ metadata: { labels: { app } }, spec: { containers: [{ name: app, image: app }] } });
const backend = (name: string, port: object) => ({ backend: { service: { name, port } } });
const blog = {
  key: "quorum:charts.blog",
  namespace: "apps",
  page: false,
  calls: [],
  outbound: [],
  objects: {
    first: [],
    rest: [
      { apiVersion: "apps/v1", kind: "Deployment", metadata: metadata("wordpress"), spec: { template: pods("wp") } },
      {
        apiVersion: "batch/v1",
        kind: "CronJob",
        metadata: metadata("clean"),
        spec: { schedule: "@daily", jobTemplate: { spec: { template: pods("clean") } } },
      },
      { apiVersion: "v1", kind: "Service", metadata: metadata("blog-http"), spec: { selector: { app: "wp" } } },
      {
        apiVersion: "networking.k8s.io/v1",
        kind: "Ingress",
        metadata: metadata("blog"),
        spec: {
          rules: [{ http: { paths: [backend("blog-http", { name: "http" }), backend("elsewhere", { number: 80 })] } }],
        },
      },
    ],
  },
};
const resources = { cpuMillis: 100, memoryMiB: 128, ephemeralMiB: 64 };
const { namespaces } = parseConfig(stackSections("dev"));
const stack = {
  namespaces,
  services: {
    shop: { port: 8000, resources, ingress: { api: "Ingress" as const }, page: false },
    "shop.v2": { port: 8000, resources, ingress: { api: "HTTPRoute" as const } },
  },
  jobs: {},
  additions: { blog },
};
const workloads = stackWorkloads(stack);
const backends = ingressBackends(stack);

describe("the workloads that alerts cover", () => {
  it("are those of services, manifests and charts, with their names in Traefik's metrics", () => {
    const { groups } = parseYaml(workloadRules(workloads, backends), "rules") as {
      groups: { rules: { record: string; labels: Record<string, string> }[] }[];
    };
    expect(groups[0]?.rules.map(({ record, labels }) => [record, ...Object.values(labels)])).toEqual([
      ["quorum:workload_info", "apps", "Deployment", "shop", "shop"],
      ["quorum:workload_info", "apps", "Deployment", "shop.v2", "shop.v2"],
      ["quorum:workload_info", "apps", "Deployment", "wordpress", "wordpress"],
      ["quorum:ingress_backend_info", "apps-shop-shop-8000@kubernetesingressnginx", "apps", "shop"],
      ["quorum:ingress_backend_info", "apps-shop-8000@kubernetes", "apps", "shop"],
      ["quorum:ingress_backend_info", "apps-shop-next-shop-8000@kubernetesingressnginx", "apps", "shop"],
      ["quorum:ingress_backend_info", "apps-shop-v2-0@kubernetesgateway", "apps", "shop.v2"],
      ["quorum:ingress_backend_info", "apps-shop-v2-http-8000@kubernetesgateway", "apps", "shop.v2"],
      ["quorum:ingress_backend_info", "httproute-apps-shop-v2-0@kubernetesgateway", "apps", "shop.v2"],
      ["quorum:ingress_backend_info", "apps-blog-blog-http-http@kubernetesingressnginx", "apps", "wordpress"],
      ["quorum:ingress_backend_info", "apps-blog-http-http@kubernetes", "apps", "wordpress"],
      ["quorum:ingress_backend_info", "apps-blog-elsewhere-80@kubernetesingressnginx", "apps", "elsewhere"],
      ["quorum:ingress_backend_info", "apps-elsewhere-80@kubernetes", "apps", "elsewhere"],
    ]);
  });

  it("get warnings instead of pages if the entry has page: false", () => {
    const changed = quietRelabelling(workloads, backends).map(({ source_labels, regex }) => [
      source_labels?.join(),
      regex,
    ]);
    expect(changed).toEqual([
      ["severity,namespace,service", "critical;apps;shop"],
      ["severity,namespace,service", "critical;apps;wordpress"],
      ["severity,namespace,cronjob", "critical;apps;clean"],
      ["severity,service", "critical;apps-shop-shop-8000@kubernetesingressnginx"],
      ["severity,service", "critical;apps-shop-8000@kubernetes"],
      ["severity,service", "critical;apps-shop-next-shop-8000@kubernetesingressnginx"],
      ["severity,service", "critical;apps-blog-blog-http-http@kubernetesingressnginx"],
      ["severity,service", "critical;apps-blog-http-http@kubernetes"],
    ]);
  });
});
