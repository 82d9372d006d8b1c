import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { insideUrl } from "../../../src/plan/catalog/inside-url.ts";
import { clusterTlsConfig } from "../../../src/plan/monitoring/rules/alertmanager-tls.ts";
import { scrapeJobs } from "../../../src/plan/monitoring/scrape/scrape-jobs.ts";
import { tlsProblems, type TlsOptions } from "../../../src/plan/monitoring/tls-checks.ts";
import { partTls, planCertificates, type TlsInputs } from "../../../src/plan/catalog/tls.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";
import { stackUrls, type UrlSettings } from "../../../src/plan/urls/urls.ts";
import { everyPart } from "../../support/monitoring-settings.ts";
import { allParts, namespaces, needs } from "./scrape-needs.ts";

const off = { enabled: false };
const there = { enabled: true };
const tls = { issuer: "cluster-ca" };
const none = everyPart(off);
const every = { tls, ...everyPart(there) };
const plan = (monitoring: TlsInputs["monitoring"], services: TlsInputs["services"] = { web: { traces: true } }) =>
  planCertificates({ monitoring, namespaces, services });
const names = (monitoring: TlsInputs["monitoring"], services?: TlsInputs["services"]) =>
  plan(monitoring, services).map(({ place, secretName }) => `${place}/${secretName}`);

describe("certificates", () => {
  it("exist for each server, and provide the CA wherever pods are only clients", () => {
    expect(names(every)).toEqual([
      "monitoring/prometheus-server-tls",
      "monitoring/alertmanager-server-tls",
      "monitoring/grafana-server-tls",
      "monitoring/loki-server-tls",
      "monitoring/victoria-logs-server-tls",
      "monitoring/otel-gateway-server-tls",
      "monitoring/kube-state-metrics-server-tls",
      "agents/node-exporter-server-tls",
      "apps/monitoring-authority",
      "monitoring/monitoring-authority",
      "agents/monitoring-authority",
    ]);
  });

  it("do not exist without `tls`, or for disabled components", () => {
    expect(names({ ...every, tls: undefined })).toEqual([]);
    expect(names({ ...none, tls, loki: there })).toEqual(["monitoring/loki-server-tls"]);
    expect(names({ ...none, tls, zipkin: there })).toEqual([]);
    expect(names({ ...none, tls, collector: { agent: off, gateway: there } }, { web: { traces: false } })).toEqual([
      "monitoring/otel-gateway-server-tls",
    ]);
  });

  it("have every in-cluster name of a component", () => {
    const found = Object.fromEntries(plan(every).map(({ secretName, ...planned }) => [secretName, planned]));
    expect(found["alertmanager-server-tls"]).toEqual({
      place: "monitoring",
      dnsNames: [
        "alertmanager",
        "alertmanager.watch",
        "alertmanager.watch.svc",
        "*.alertmanager-peers.watch.svc",
        "localhost",
      ],
      usages: ["digital signature", "key encipherment", "server auth", "client auth"],
    });
    expect(found["loki-server-tls"]).toEqual({
      place: "monitoring",
      dnsNames: ["loki", "loki.watch", "loki.watch.svc", "localhost"],
      usages: ["digital signature", "key encipherment", "server auth"],
    });
    expect(found["node-exporter-server-tls"]?.dnsNames).toContain("node-exporter.watch-agents.svc");
  });

  it("that only provide the CA cannot be used to serve", () => {
    const checking = plan(every).filter(({ secretName }) => secretName === "monitoring-authority");
    expect(checking).toHaveLength(3);
    for (const { usages } of checking) expect(usages).toEqual(["digital signature", "client auth"]);
  });

  it("exclude Grafana behind an ingress, whose controller uses plain HTTP; Grafana still verifies the others", () => {
    const behind = { ...none, tls, grafana: { enabled: true, ingress: {} } };
    expect(names(behind)).toEqual(["monitoring/monitoring-authority"]);
    expect(partTls("grafana", behind)).toEqual({ secretName: "monitoring-authority", serves: false });
    expect(partTls("grafana", every)).toEqual({ secretName: "grafana-server-tls", serves: true });
    expect(partTls("logAgent", every)).toEqual({ secretName: "monitoring-authority", serves: false });
    expect(partTls("grafana", none)).toBeUndefined();
  });

  it("exist for sign-in proxies, which verify their upstreams with them", () => {
    const signed = { ...none, tls, signIn: {}, prometheus: { enabled: true, ingress: {} } };
    expect(names(signed)).toEqual(["monitoring/prometheus-server-tls", "monitoring/monitoring-authority"]);
    const traces = { ...none, tls, signIn: {}, zipkin: { enabled: true, ingress: {} } };
    expect(names(traces)).toEqual([]);
  });
});

describe("URLs", () => {
  it("inside the cluster use HTTPS with certificates, except Zipkin's", () => {
    expect(insideUrl("loki", true)).toBe("https://loki:3100");
    expect(insideUrl("gateway", true, "watch")).toBe("https://otel-gateway.watch.svc:4318");
    expect(insideUrl("zipkin", true)).toBe("http://zipkin:9411");
  });

  it("inside the cluster use HTTP without certificates", () => {
    expect(insideUrl("loki", false, "watch")).toBe("http://loki.watch.svc:3100");
    expect(insideUrl("gateway", false, "watch")).toBe("http://otel-gateway.watch.svc:4318");
  });

  it("for users use HTTPS too", () => {
    const at = (port: number) => ({ enabled: true, expose: { port } });
    const urls = (certificates: object | undefined) =>
      stackUrls({
        services: {},
        monitoring: {
          tls: certificates,
          prometheus: at(9090),
          alertmanager: at(443),
          grafana: off,
          dashboards: off,
          loki: off,
          victoriaLogs: at(9428),
          zipkin: at(9411),
        },
        ingress: { controller: "existing", expose: { httpPort: 80, httpsPort: 443 } },
        ui: { headlamp: off },
        controlPlane: { mode: "existing" },
      } satisfies UrlSettings);
    expect(urls(tls)).toEqual({
      prometheus: "https://localhost:9090",
      alertmanager: "https://localhost",
      victoriaLogs: "https://localhost:9428",
      zipkin: "http://localhost:9411",
    });
    expect(urls(undefined)).toMatchObject({
      prometheus: "http://localhost:9090",
      alertmanager: "http://localhost:443",
    });
  });
});

describe("scrapes", () => {
  const schemes = (more: object) =>
    Object.fromEntries(
      scrapeJobs(needs({ platform: "shared" }, { ...allParts, ...more })).map(({ job_name, scheme, tls_config }) => [
        job_name,
        scheme && tls_config,
      ]),
    );
  const checked = (server_name: string) => ({ ca_file: "/etc/tls/ca.crt", server_name });

  it("verify each component by its name, regardless of its address", () => {
    expect(schemes({ tls })).toEqual({
      prometheus: checked("prometheus.watch.svc"),
      alertmanager: checked("alertmanager.watch.svc"),
      grafana: checked("grafana.watch.svc"),
      loki: checked("loki.watch.svc"),
      "victoria-logs": checked("victoria-logs.watch.svc"),
      "kube-state-metrics": checked("kube-state-metrics.watch.svc"),
      "kube-state-metrics-self": checked("kube-state-metrics.watch.svc"),
      "node-exporter": checked("node-exporter.watch-agents.svc"),
      "otel-gateway": undefined,
      "otel-agent": undefined,
      "otel-events": undefined,
      zipkin: undefined,
      "business-metrics": undefined,
    });
  });

  it("use plain HTTP without `tls`", () => {
    expect(Object.values(schemes({})).filter((job) => job !== undefined)).toEqual([]);
  });
});

describe("Alertmanager replicas", () => {
  it("accept only each other as peers", () => {
    expect(parse(clusterTlsConfig())).toEqual({
      tls_server_config: {
        cert_file: "/etc/tls/tls.crt",
        key_file: "/etc/tls/tls.key",
        client_auth_type: "RequireAndVerifyClientCert",
        client_ca_file: "/etc/tls/ca.crt",
        client_allowed_sans: ["alertmanager"],
      },
      tls_client_config: {
        cert_file: "/etc/tls/tls.crt",
        key_file: "/etc/tls/tls.key",
        ca_file: "/etc/tls/ca.crt",
        server_name: "alertmanager",
      },
    });
  });
});

describe("a conflict with `tls`", () => {
  const ingress = (secretName?: string) => ({ enabled: true, ingress: { tls: { secretName } } });
  it.each<[string, Partial<TlsOptions>, string[]]>([
    ["absent for valid settings", every, []],
    ["absent without it", { ...none, prometheus: ingress() }, []],
    [
      "that no component can have a certificate",
      { tls, zipkin: there },
      [
        "quorum:monitoring.tls is set, but the stack has no monitoring component that needs a certificate; enable one, or remove it",
      ],
    ],
    [
      "an ingress directly in front of a component",
      { tls, prometheus: ingress(), zipkin: ingress(), grafana: ingress() },
      [
        "quorum:monitoring.prometheus.ingress is set, but with quorum:monitoring.tls prometheus requires TLS, which ingress controllers do not use for it; set quorum:monitoring.signIn, whose proxy verifies its certificate, or remove one of the two",
      ],
    ],
    ["absent for an ingress behind a sign-in proxy", { tls, signIn: {}, prometheus: ingress() }, []],
    [
      "an ingress' certificate in the same Secret",
      { tls, grafana: ingress("loki-server-tls") },
      [
        "quorum:monitoring.grafana.ingress.tls.secretName is loki-server-tls, but that Secret has a certificate of quorum:monitoring.tls; set another name",
      ],
    ],
  ])("is %s", (_, monitoring, expected) => {
    expect(tlsProblems({ ...none, ...monitoring }).map(formatProblem)).toEqual(expected);
  });
});
