import { describe, expect, test } from "vitest";
import { membersOf, selectMembers } from "../../../src/operations/pods/live-app.ts";
import { deployTimeoutSeconds } from "../../../src/operations/stack/deploy-timeout.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { uncalledServiceWarnings } from "../../../src/plan/connections/index.ts";
import { serviceRules } from "../../../src/plan/monitoring/rules/index.ts";
import { expectedJobs, type ScrapeJob } from "../../../src/plan/monitoring/scrape/index.ts";
import { volumeBackups } from "../../../src/plan/platform/index.ts";
import { planWorkload, workloadsOf } from "../../../src/plan/services/index.ts";
import { forwardTargets } from "../../../src/plan/urls/index.ts";
import { stackSections } from "../../support/stack-sections.ts";

const app = { image: "app", port: 8200 };
const configOf = (web: object, more: object = {}, stack: "dev" | "mesh" = "dev") =>
  parseConfig({
    ...stackSections(stack),
    edition: 3,
    jobs: {},
    services: { web: { ...app, ...web }, store: app },
    ...more,
  });

describe("a variable with the address of a service that may not be called", () => {
  test.each([
    { STORE_URL: "http://store:8200/" },
    { DATABASE: "postgres://shop:1234@store/shop" },
    { STORE_HOST: "store" },
    { BROKERS: "other:9092,store.apps.svc.cluster.local:9092" },
    { DSN: "host=store user=shop" },
  ])("is warned of: %j", (env) => {
    expect(uncalledServiceWarnings(configOf({ env }))).toEqual([
      `quorum:services.web.env.${Object.keys(env).join()} refers to store, but web may not call it; add store to quorum:services.web.calls`,
    ]);
    expect(uncalledServiceWarnings(configOf({ env, calls: ["store"] }))).toEqual([]);
  });

  test.each([
    { MODE: "store" },
    { SHOP_URL: "https://store.example.com/" },
    { OTHER_URL: "http://store.elsewhere:8200/" },
    { DATABASE_URL: "postgres://store:1234@db.example.com/store" },
    { OWN_URL: "http://web:8200/" },
  ])("is not confused with %j", (env) => {
    expect(uncalledServiceWarnings(configOf({ env }))).toEqual([]);
  });
});

test("startupSeconds alone gives a slow app its time", () => {
  const slow = { probes: { startupSeconds: 600 }, replicas: 2 };
  expect(configOf(slow).services["web"]?.progressSeconds).toBe(660);
  expect(configOf(slow, { edition: 2 }).services["web"]?.progressSeconds).toBeUndefined();
  expect(configOf({ ...slow, progressSeconds: 90 }).services["web"]?.progressSeconds).toBe(90);
  expect(deployTimeoutSeconds({ timeoutSeconds: 300 }, configOf(slow))).toBe(1320);
  expect(deployTimeoutSeconds({ timeoutSeconds: 300, hasTimeout: true }, configOf(slow))).toBe(300);
  expect(deployTimeoutSeconds({ timeoutSeconds: 300 }, configOf({}))).toBe(300);
});

test.each([
  [3, { before: ["web"] }, 0],
  [3, { before: ["web"], backoffLimit: 3 }, 3],
  [3, {}, 3],
  [2, { before: ["web"] }, 3],
])("in edition %d, a job with %j is retried %d times", (edition, job, retries) => {
  const jobs = { migrate: { like: "web", command: ["migrate"], ...job } };
  expect(configOf({}, { edition, jobs }).jobs["migrate"]?.backoffLimit).toBe(retries);
});

describe("a paused service", () => {
  const volumes = { data: { mountPath: "/data", storageGiB: 1 } };

  test.each([
    {},
    { volumes },
    { kind: "StatefulSet", volumes },
    { autoscale: { maxReplicas: 4 } },
    { versions: { v1: { weight: 100, replicas: 2 }, v2: { autoscale: { maxReplicas: 4 } } } },
  ])("has no pods with %j", (more) => {
    const service = configOf({ replicas: 0, ...more }, {}, "versions" in more ? "mesh" : "dev").services["web"];
    const replicas = workloadsOf(service ?? {}).map(({ settings }) => planWorkload(settings).replicas);
    expect(new Set(replicas)).toEqual(new Set([0]));
  });

  test("is not expected to have metrics", () => {
    const config = configOf({ replicas: 0, scrape: true });
    expect(serviceRules(config.namespaces, config.services)).not.toContain("web");
    expect(expectedJobs([{ job_name: "business-metrics" } as ScrapeJob], config)).toEqual([]);
  });

  test("keeps its backup, suspended", () => {
    const db = { kind: "StatefulSet", replicas: 0, volumes: { data: { ...volumes.data, backup: true } } } as const;
    expect(volumeBackups({ db })).toMatchObject([{ claim: "data-db-0", isPaused: true }]);
  });
});

test("open knows services by their names and ports, and dashboards with their pages", () => {
  const targets = forwardTargets(configOf({ servicePort: 80 }));
  expect(targets).toContainEqual({
    name: "web",
    namespace: "apps",
    service: "web",
    port: 80,
    scheme: "http",
    path: "",
  });
  expect(targets).toContainEqual(expect.objectContaining({ name: "prometheus", namespace: "monitoring", port: 9090 }));
});

test("a misspelt service gets a suggestion", () => {
  expect(() => selectMembers(membersOf(configOf({})), ["stor"])).toThrow(
    '"stor" is not a service or a job of this stack; did you mean store?',
  );
});
