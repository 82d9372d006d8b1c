import type * as pulumi from "@pulumi/pulumi";
import { expect, it } from "vitest";
import {
  Alertmanager,
  Chart,
  ControlPlane,
  ExistingPrometheus,
  Grafana,
  ImageSignatures,
  IngressController,
  Prometheus,
  SignInProxy,
  TraceGateway,
} from "../../components/index.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { record } from "../support/recorder.ts";

/** Expects the same resources of a component with few arguments, and with its defaults written out. */
async function expectSame<Args>(
  Component: new (name: string, args: Args) => pulumi.ComponentResource,
  short: NoInfer<Args>,
  defaults: NoInfer<Partial<Args>>,
): Promise<void> {
  const inputsOf = async (args: Args): Promise<unknown[]> =>
    (await record(() => void new Component("part", args))).resources
      .toSorted((a, b) => a.urn.localeCompare(b.urn))
      .map(({ urn, inputs }) => [urn, inputs]);
  expect(await inputsOf(short)).toEqual(await inputsOf({ ...short, ...defaults }));
}

const pods = { namespace: "monitoring", image: "registry.example.com/part:1" };
const provider = { issuerUrl: "https://id.example.com", clientId: "shop", clientSecret: "secret" };
const signIn = { ...provider, scopes: ["openid", "profile", "email"], groups: [], admins: [] };

it("Prometheus needs no empty fields of jobs and remote writes", async () => {
  const [targets, url] = [["shop:8080"], "https://metrics.example.com/write"];
  const selector = { role: "pod", label: "app=shop" } as const;
  await expectSame(Prometheus, pods, { jobs: [] });
  await expectSame(
    Prometheus,
    {
      ...pods,
      jobs: [
        { job_name: "a", static_configs: [{ targets }] },
        { job_name: "b", kubernetes_sd_configs: [{ role: "pod", selectors: [selector] }] },
      ],
      remoteWrite: [{ url }],
    },
    {
      jobs: [
        { job_name: "a", static_configs: [{ targets, labels: {} }], kubernetes_sd_configs: [], relabel_configs: [] },
        {
          job_name: "b",
          kubernetes_sd_configs: [{ role: "pod", selectors: [{ ...selector, field: "" }] }],
          relabel_configs: [],
        },
      ],
      remoteWrite: [{ url, headers: {}, keep: [], insecureSkipVerify: false }],
    },
  );
});

it("Grafana and SignInProxy need no dashboards, groups or settings of a datasource", async () => {
  const datasource = { name: "orders", type: "postgres", url: "db:5432" };
  await expectSame(
    Grafana,
    { ...pods, anonymousViewers: false, scrapeIntervalSeconds: 15, signIn: provider, ownDatasources: [datasource] },
    { dashboards: [], datasources: {}, signIn, ownDatasources: [{ ...datasource, jsonData: {}, secureJsonData: {} }] },
  );
  const urls = { upstream: "http://prometheus:9090", url: "https://prometheus.example.com" };
  await expectSame(SignInProxy, { ...pods, ...urls, signIn: provider }, { signIn });
});

it("other parts need no empty list or mapping", async () => {
  await expectSame(Alertmanager, pods, { receivers: {} });
  await expectSame(ExistingPrometheus, pods, { labels: {}, monitors: [], groups: [] });
  await expectSame(TraceGateway, { ...pods, zipkin: true, loki: false, metrics: {} }, { metrics: { healthPaths: [] } });
  await expectSame(IngressController, { ...pods, expose: { httpPort: 80, httpsPort: 443 } }, { served: {} });
});

it("Chart needs no values", async () => {
  fakeProgram(
    "helm",
    "echo \"{ apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { values: '$(cat)' } }\"",
  );
  await expectSame(Chart, { helm: "helm", chart: "shop", namespace: "apps" }, { values: {} });
});

it("ControlPlane needs no login, no flags of other components and no claims of an issuer", async () => {
  const issuer = { url: "https://id.example.com", audiences: ["kubernetes"], groupsClaim: "groups" };
  const apiServer = { v: "2" };
  await expectSame(
    ControlPlane,
    {
      mode: "kubeadm",
      kubernetesVersion: "1.37.2",
      clusterName: "shop",
      hosts: { one: { address: "203.0.113.11", role: "control-plane" } },
      flags: { apiServer },
      issuers: { staff: issuer },
    },
    {
      ssh: {},
      flags: { apiServer, controllerManager: {}, scheduler: {}, etcd: {} },
      issuers: { staff: { ...issuer, usernameClaim: "sub", groupsPrefix: "", requiredClaims: {} } },
    },
  );
});

it("ImageSignatures has no policy for other images if no registry is trusted", async () => {
  const args = { stack: "prod", publicKey: "key", repository: "registry.example.com/shop" };
  const recording = await record(() => void new ImageSignatures("images", args));
  expect(recording.ofType("ClusterImagePolicy").map(({ name }) => name)).toEqual(["images-signed"]);
});
