import { describe, expect, it } from "vitest";
import { parts } from "../../../src/plan/catalog/monitoring-parts.ts";
import { ownTargetProblems } from "../../../src/plan/monitoring/scrape/own-target-checks.ts";
import {
  type OwnTarget,
  ownTargetConnections,
  ownTargetJobs,
} from "../../../src/plan/monitoring/scrape/own-targets.ts";
import {
  remoteName,
  type RemoteWrite,
  remoteWriteConfig,
  remoteWriteConnections,
} from "../../../src/plan/monitoring/scrape/remote-write.ts";
import { scrapePermissions } from "../../../src/plan/monitoring/scrape/scrape-permissions.ts";
import { namespaces } from "./scrape-needs.ts";

const defaults = {
  path: "/metrics",
  scheme: "http",
  params: {},
  labels: {},
  insecureSkipVerify: false,
  honorLabels: false,
} as const;
const windows: OwnTarget = { ...defaults, job: "windows", targets: ["192.0.2.40:9182", "db.example.com:9187"] };
const redis: OwnTarget = {
  ...defaults,
  job: "redis",
  pods: { namespace: "data", labels: { app: "redis" }, port: 9121 },
};
const own = parts.prometheus.pods;

describe("a target outside the stack", () => {
  it("is scraped at its address, with the given labels", () => {
    const [job] = ownTargetJobs([{ ...windows, labels: { site: "berlin" }, params: { module: ["os"] } }]);
    expect(job).toEqual({
      job_name: "windows",
      params: { module: ["os"] },
      kubernetes_sd_configs: [],
      static_configs: [{ targets: windows.targets, labels: { site: "berlin" } }],
      relabel_configs: [],
    });
  });

  it("has its credentials in files, never inline", () => {
    const [job] = ownTargetJobs([{ ...windows, username: "p", password: "correct horse" }]);
    expect(job?.basic_auth).toEqual({
      username: "p",
      password_file: "/etc/prometheus-credentials/scrape-windows-password",
    });
    const [other] = ownTargetJobs([{ ...windows, bearerToken: "correct horse" }]);
    expect(JSON.stringify([job, other])).not.toContain("correct");
    // A separate token needs no cluster permissions.
    expect(scrapePermissions([other!])).toEqual({ namespaces: {}, cluster: [] });
  });

  it("can be pods of another namespace, which Prometheus can discover only there", () => {
    const [job] = ownTargetJobs([{ ...redis, labels: { price: "$1" } }]);
    expect(job?.relabel_configs).toContainEqual({ target_label: "price", replacement: "$$1" });
    expect(job?.kubernetes_sd_configs[0]?.selectors?.[0]?.label).toBe("app=redis");
    const pods = { apiGroups: [""], resources: ["pods"], verbs: ["get", "list", "watch"] };
    expect(scrapePermissions([job!])).toEqual({ namespaces: { data: [pods] }, cluster: [] });
  });

  it("is allowed by network policy, only on its port", () => {
    const connections = ownTargetConnections(own, [windows, redis], "key");
    expect(connections.map(({ to, port }) => [to, port])).toEqual([
      [{ kind: "subnet", subnet: "192.0.2.40/32" }, 9182],
      [{ kind: "subnet", subnet: "0.0.0.0/0" }, 9187],
      [{ kind: "elsewhere", namespace: "data", labels: { app: "redis" } }, 9121],
    ]);
  });
});

describe("a remote write store", () => {
  const store: RemoteWrite = {
    url: "https://mimir.example.com/api/v1/push",
    headers: {},
    keep: [],
    insecureSkipVerify: false,
  };

  it("is named after its host, and retried when it is rate-limited", () => {
    expect(remoteWriteConfig([store])).toEqual([
      { name: "1-mimir.example.com", url: store.url, queue_config: { retry_on_http_429: true } },
    ]);
    expect(remoteName(store, 1)).toBe("2-mimir.example.com");
  });

  it("gets the selected series, with its tenant name and token", () => {
    const [config] = remoteWriteConfig([
      { ...store, headers: { "X-Scope-OrgID": "shop" }, keep: ["up", "service:.*"], bearerToken: "correct horse" },
    ]);
    expect(config).toMatchObject({
      headers: { "X-Scope-OrgID": "shop" },
      authorization: { credentials_file: "/etc/prometheus-credentials/remote-write-1-mimir.example.com-token" },
      write_relabel_configs: [{ action: "keep", source_labels: ["__name__"], regex: "(up|service:.*)" }],
    });
  });

  it("is reachable on the port of its URL, also inside the cluster", () => {
    const inside = { ...store, url: "http://mimir.metrics.svc:8080/api/v1/push" };
    const outbound = { subnet: "198.51.100.0/24", port: 443, protocol: "TCP" } as const;
    const connections = remoteWriteConnections(own, [store, inside, { ...store, outbound }], "key");
    expect(connections.map(({ to, port }) => [to, port])).toEqual([
      [{ kind: "subnet", subnet: "0.0.0.0/0" }, 443],
      [{ kind: "elsewhere", namespace: "metrics" }, undefined],
      [{ kind: "subnet", subnet: "198.51.100.0/24" }, 443],
    ]);
  });
});

describe("target validation", () => {
  const problems = (scrape: readonly OwnTarget[], platform: "owned" | "shared" = "owned") =>
    ownTargetProblems(
      { scrape, remoteWrite: [] },
      { platform, complete: true, namespaces, jobs: ["prometheus", ...scrape.map(({ job }) => job)] },
    ).map(({ key, text }) => `${key.replace("quorum:monitoring.prometheus.scrape.", "")} ${text}`);

  it("accepts valid targets", () => {
    expect(problems([windows, redis])).toEqual([]);
  });

  it.each<[string, OwnTarget, string]>([
    [
      "nothing to scrape",
      { ...windows, targets: undefined },
      "0 has neither targets nor pods, but exactly one of them is required; set one",
    ],
    [
      "two things at once",
      { ...windows, pods: redis.pods },
      "0 has both targets and pods, but exactly one of them is required; set one",
    ],
    [
      "a name that is taken",
      { ...windows, job: "prometheus" },
      '0.job is "prometheus", but another job has that name; rename it',
    ],
    [
      "a namespace of the stack",
      { ...redis, pods: { namespace: namespaces.apps, port: 1 } },
      '0.pods.namespace is "shop", but that is quorum:namespaces.apps, whose services are scraped with their setting scrape; use that',
    ],
    [
      "only a password",
      { ...windows, password: "x" },
      "0.username is missing, but password needs it; set both or neither",
    ],
    [
      "an unset secret",
      { ...windows, bearerToken: "unset:x" },
      "0.bearerToken is not set, but required; set the secret",
    ],
  ])("%s", (_, target, text) => {
    expect(problems([target])).toEqual([text]);
  });

  it("rejects foreign pods on a shared platform", () => {
    expect(problems([windows], "shared")).toEqual([]);
    expect(problems([redis], "shared")).toHaveLength(1);
  });
});
