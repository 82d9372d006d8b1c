import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { checkPolicy, type PolicyReport, refusals } from "../../policy/check-policy.ts";
import { violationLine } from "../../policy/format.ts";
import { policyFacts } from "../../policy/policy-facts.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const image = "ghcr.io/example/agent:1.0.0";
/** A node agent: it reads its host's files. */
const agent = {
  image: "fluent/fluent-bit:4.0",
  kind: "DaemonSet",
  podSecurity: "privileged",
  user: "root",
  args: ["-i", "tail"],
  volumes: { logs: { mountPath: "/var/log", hostPath: "/var/log", readOnly: true } },
};
const sectionsOf = (services: object, more: Sections = {}): Sections => ({
  images: { registry: "registry.example.com/team", digests: "allowed" },
  services: services as Sections[string],
  monitoring: { prometheus: { enabled: false } },
  controlPlane: { mode: "existing", context: "my-cluster" },
  ...more,
});

/* eslint-disable @typescript-eslint/no-explicit-any -- objects of many kinds */
const nameOf = ({ kind, metadata: { namespace, name } }: KubeObject) =>
  `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
async function objects(services: object, more?: Sections): Promise<Record<string, any>> {
  const made = objectsOf(await runProgram(sectionsOf(services, more)));
  return Object.fromEntries(made.map((object) => [nameOf(object), object]));
}
const refusal = (services: object, more?: Sections) =>
  runProgram(sectionsOf(services, more)).then(
    () => "",
    (error: unknown) => (error as Error).message,
  );

async function judged(services: object, enforcement: "advisory" | "mandatory" = "advisory"): Promise<PolicyReport> {
  const sections = sectionsOf(services);
  const resources = objectsOf(await runProgram(sections)).map((object) => ({ object }));
  const facts = policyFacts(parseConfig(sections), "dev");
  return checkPolicy({ facts, resources }, { enforcement, mandatory: [], exceptions: [] }, "2026-11-23");
}
const saidOf = (report: PolicyReport, rule = "restricted-security") =>
  report.violations.filter((one) => one.rule === rule).map(violationLine);

describe("podSecurity", () => {
  it("gives a service a namespace of that level, with everything that the default namespace has", async () => {
    const made = await objects({ logs: agent, web: { image } });
    const levels = ["apps", "apps-privileged"].map(
      (name) => made[`Namespace ${name}`].metadata.labels["pod-security.kubernetes.io/enforce"],
    );
    expect(levels).toEqual(["restricted", "privileged"]);
    expect(made).not.toHaveProperty(["Namespace apps-baseline"]);
    const there = (namespace: string) =>
      Object.values(made)
        .filter(({ metadata }) => metadata.namespace === namespace)
        .filter(({ kind }) => ["ResourceQuota", "LimitRange", "Role"].includes(kind as string))
        .map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    expect(there("apps-privileged")).toEqual(there("apps"));
    for (const policy of ["default-deny", "allow-dns", "service-logs"])
      expect(made).toHaveProperty([`NetworkPolicy apps-privileged/${policy}`]);
    const pod = made["DaemonSet apps-privileged/logs"].spec.template.spec;
    // Root in a user namespace could not read files of the node's root.
    expect(pod).not.toHaveProperty("hostUsers");
    expect(pod.securityContext).toMatchObject({ runAsUser: 0, runAsNonRoot: false });
    expect(made["ServiceAccount apps-privileged/logs"]).toBeDefined();
  });

  it("lets only the host's root start as in Docker", async () => {
    const root = { image, port: 80, user: "root" };
    const made = await objects(
      { forge: { ...root, podSecurity: "baseline" }, denied: root, tool: { image, podSecurity: "baseline" } },
      // A one-off job would rerun.
      { jobs: { tidy: { schedule: "@daily", image, user: "root", podSecurity: "baseline" } } },
    );
    const rights = (name: string) => made[name].spec.template.spec.containers[0].securityContext;
    expect(rights("Deployment apps-baseline/forge")).toEqual({
      allowPrivilegeEscalation: false,
      privileged: false,
      readOnlyRootFilesystem: false,
    });
    for (const name of ["Deployment apps/denied", "Deployment apps-baseline/tool"])
      expect(rights(name).capabilities.drop).toEqual(["ALL"]);
    const job = made["CronJob apps-baseline/tidy"].spec.jobTemplate.spec.template.spec.containers[0];
    expect(job.securityContext.capabilities).toEqual({ drop: ["ALL"] });
  });

  it("grants no one pod creation that could give root on a host", async () => {
    const made = await objects({ logs: agent, tool: { image, podSecurity: "baseline" } });
    const verbsFor = (namespace: string) =>
      made[`Role ${namespace}/quorum-developer`].rules
        .filter(({ resources }: any) => resources.includes("pods"))
        .flatMap(({ verbs }: any) => verbs);
    expect(verbsFor("apps-privileged")).not.toContain("create");
    expect(verbsFor("apps-baseline")).toContain("create");
  });

  it("keeps connections and Service names", async () => {
    const made = await objects({
      web: { image, port: 80, calls: ["db"] },
      db: { image, port: 5432, podSecurity: "baseline", calls: ["web"] },
      other: { image },
    });
    const searches = (name: string) => made[name].spec.template.spec.dnsConfig?.searches;
    expect(searches("Deployment apps/web")).toEqual(["apps-baseline.svc.cluster.local"]);
    expect(searches("Deployment apps-baseline/db")).toEqual(["apps.svc.cluster.local"]);
    expect(searches("Deployment apps/other")).toBeUndefined();
    const peer = (namespace: string, app: string) => ({
      namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
      podSelector: { matchLabels: { app } },
    });
    expect(made["NetworkPolicy apps-baseline/service-db"].spec).toMatchObject({
      ingress: [{ from: [peer("apps", "web")], ports: [{ port: 5432 }] }],
      egress: [{ to: [peer("apps", "web")], ports: [{ port: 80 }] }],
    });
    expect(made["NetworkPolicy apps/service-web"].spec.egress).toEqual([
      { to: [peer("apps-baseline", "db")], ports: [{ port: 5432, protocol: "TCP" }] },
    ]);
  });

  it("is accessible externally, and jobs at any level can call it", async () => {
    const made = await objects(
      { site: { image, port: 80, podSecurity: "baseline", ingress: { hostname: "www.example.com" } } },
      { jobs: { clean: { schedule: "@daily", call: "site/clean", podSecurity: "privileged" } } },
    );
    expect(made).toHaveProperty(["Ingress apps-baseline/site"]);
    const { spec } = made["CronJob apps-privileged/clean"].spec.jobTemplate.spec.template;
    expect(spec.dnsConfig.searches).toEqual(["apps-baseline.svc.cluster.local"]);
  });

  it("shares generated secrets with services of the default namespace", async () => {
    const secrets = { generated: { PASSWORD: "db/password" } };
    const made = await objects(
      { web: { image, secrets }, db: { image, port: 5432, podSecurity: "baseline", secrets } },
      { security: { generatedSecrets: { db: {} } } },
    );
    const [copier] = Object.keys(made).filter((name) => name.startsWith("Job monitoring/secret-copies-"));
    const [{ env }] = made[copier ?? ""].spec.template.spec.containers;
    expect(JSON.parse(env[0].value)).toEqual({
      from: "apps",
      copies: [{ namespace: "apps-baseline", names: ["db"] }],
    });
    expect(made["Role apps-baseline/secret-copies"].rules.at(-1)).toMatchObject({ resourceNames: ["db"] });
  });

  it("is scraped in its namespace", async () => {
    const made = await objects(
      { web: { image, port: 80, scrape: true }, db: { image, port: 9187, podSecurity: "baseline", scrape: true } },
      { monitoring: { alertmanager: { unattended: true } }, storage: { className: "standard" } },
    );
    const config = JSON.stringify(made);
    expect(config).toContain("(apps|apps-baseline);business");
    expect(made).toHaveProperty(["Role apps-baseline/prometheus"]);
  });

  it("applies to manifests too, whose pods are then unchanged", async () => {
    const manifests = { tool: { files: ["test/fixtures/pod-security/tool.yaml"], podSecurity: "baseline" } };
    const made = await objects({}, { manifests });
    const { spec } = made["Deployment apps-baseline/tool"].spec.template;
    expect(spec.containers).toEqual([{ name: "tool", image: "docker.io/library/busybox:1.37" }]);
    expect(made).toHaveProperty(["NetworkPolicy apps-baseline/addition-tool"]);
  });

  it("is rejected with features that exist only in the default namespace", async () => {
    const route = { hostname: "www.example.com", api: "HTTPRoute" };
    const output = await refusal(
      { logs: { ...agent, mesh: true }, site: { image, port: 80, podSecurity: "baseline", ingress: route } },
      { ingress: { controller: "traefik" } },
    );
    expect(output).toContain(
      "quorum:services.logs.mesh is true, but podSecurity: privileged has a separate namespace, which is not in the mesh; remove one of them",
    );
    expect(output).toContain('quorum:services.site.ingress.api is "HTTPRoute", but podSecurity: baseline has');
    expect(await refusal({ logs: { ...agent, podSecurity: "root" } })).toContain(
      'quorum:services.logs.podSecurity is "root", but it must be one of restricted, baseline, privileged',
    );
  });
});

it("ingress annotations are passed to the controller, alongside the stack's", async () => {
  const annotations = { "nginx.ingress.kubernetes.io/proxy-body-size": "50m" };
  const made = await objects({ site: { image, port: 80, ingress: { hostname: "www.example.com", annotations } } });
  expect(made["Ingress apps/site"].metadata.annotations).toMatchObject(annotations);
});

describe("the policy", () => {
  it("suggests podSecurity for pods that need more than the namespace admits", async () => {
    const { podSecurity, ...without } = agent;
    expect(podSecurity).toBe("privileged");
    const report = await judged({ logs: without });
    expect(refusals(report).map(violationLine)).toEqual([
      "restricted-security: DaemonSet apps/logs: quorum:services.logs.volumes.logs is a hostPath volume, but restricted pods cannot mount the node's file system, and namespace apps rejects such pods, as it enforces restricted; use a PersistentVolumeClaim or emptyDir, or set quorum:services.logs.podSecurity to privileged",
    ]);
    const still = await judged({ logs: { ...agent, podSecurity: "baseline" } });
    expect(refusals(still).map(violationLine)).toEqual([
      expect.stringContaining(
        "as it enforces baseline; use a PersistentVolumeClaim or emptyDir, or set quorum:services.logs",
      ),
    ]);
  });

  it("reports a service with a less restrictive level once, and fails if the rule is mandatory", async () => {
    const told = [
      "restricted-security: DaemonSet apps-privileged/logs: quorum:services.logs.podSecurity is privileged, but pods must comply with restricted; remove it if they do, or add an exception with a reason to quorum:policy.exceptions",
    ];
    const advisory = await judged({ logs: agent });
    expect(saidOf(advisory)).toEqual(told);
    expect(refusals(advisory)).toEqual([]);
    const [refused] = refusals(await judged({ logs: agent }, "mandatory")).filter(
      ({ rule }) => rule !== "pinned-images",
    );
    expect(refused && [violationLine(refused)]).toEqual(told);
  });

  it("needs no further exception for a worker or a job that inherits its level", async () => {
    const web = { image, user: "root", podSecurity: "baseline" };
    const exceptions = [{ rule: "restricted-security", object: "Deployment apps-baseline/web", reason: "imported" }];
    const reported = async (services: object) => {
      const jobs = { migrate: { like: "web", before: ["web"] }, nightly: { like: "web", schedule: "@daily" } };
      const more: object = { edition: 5, jobs };
      const sections = sectionsOf(services, { ...more });
      const resources = objectsOf(await runProgram(sections)).map((object) => ({ object }));
      const facts = policyFacts(parseConfig(sections), "prod");
      const { violations } = checkPolicy({ facts, resources }, { mandatory: [], exceptions }, "2026-11-23");
      return violations.filter(({ rule }) => rule === "restricted-security").map(({ key }) => key);
    };
    expect(await reported({ web, worker: { like: "web" } })).toEqual([]);
    const told = ["quorum:services.worker.podSecurity"];
    expect(await reported({ web, worker: { like: "web", podSecurity: "privileged" } })).toEqual(told);
    // No exception has accepted root for a service that does not run as root itself.
    expect(await reported({ web: { ...web, user: 1000 }, worker: { like: "web", user: "root" } })).toEqual(told);
  });
});
