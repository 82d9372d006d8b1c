import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import {
  checkPolicy,
  levelOf,
  type PolicyException,
  type PolicySettings,
  refusals,
} from "../../policy/check-policy.ts";
import { policyFacts } from "../../policy/policy-facts.ts";
import { policyMarkdown, policySummary, policyText, violationLine } from "../../policy/format.ts";
import type { PolicyFacts, PolicyObject } from "../../policy/rule-types.ts";
import { enforce } from "../../src/engine/session/enforce-policy.ts";
import { ExitError } from "../../src/system/errors.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { runnableSections, stackSections } from "../support/stack-sections.ts";
import { container, deployment, facts, object } from "./objects.ts";

const today = "2026-11-23";
const none: PolicySettings = { mandatory: [], exceptions: [] };
const reason = "it listens nowhere, so there is nothing to ask";
const bare = deployment({ livenessProbe: undefined, readinessProbe: undefined }, {}, "bare");
const check = (settings: Partial<PolicySettings>, objects: readonly PolicyObject[] = [bare], stack = "prod") =>
  checkPolicy(
    { facts: { ...facts, stack }, resources: objects.map((one) => ({ object: one })) },
    { ...none, ...settings },
    today,
  );
const except = (changes: Partial<PolicyException> = {}): Partial<PolicySettings> => ({
  exceptions: [{ rule: "probes", object: "Deployment apps/bare", reason, ...changes }],
});

it.each(["seed-after-up", "seed-0123456789", "seed-*", "seed"])(
  "the exception for Job %s covers each run of that job",
  (name) => {
    const unpinned = deployment({ image: "nginx:latest" }, {}, "seed");
    const jobs = ["seed-after-up", "seed-e3cdf78fa1", "other-e3cdf78fa1"].map((each) => ({
      ...unpinned,
      kind: "Job",
      metadata: { ...unpinned.metadata, name: each },
    }));
    const { violations } = check(except({ rule: "pinned-images", object: `Job apps/${name}` }), jobs);
    expect(violations.flatMap(({ rule, object }) => (rule === "pinned-images" ? object : []))).toEqual([
      "Job apps/other-e3cdf78fa1",
    ]);
  },
);

describe("levels", () => {
  it("are mandatory in prod and advisory elsewhere, unless the stack file sets them", () => {
    expect(levelOf("probes", none, { stack: "prod" })).toBe("mandatory");
    expect(levelOf("probes", none, { stack: "dev" })).toBe("advisory");
    expect(levelOf("probes", { ...none, enforcement: "mandatory" }, { stack: "dev" })).toBe("mandatory");
    expect(levelOf("probes", { ...none, enforcement: "advisory" }, { stack: "prod" })).toBe("advisory");
    expect(levelOf("probes", { ...none, mandatory: ["probes"] }, { stack: "dev" })).toBe("mandatory");
    expect(levelOf("weights", { ...none, mandatory: ["probes"] }, { stack: "dev" })).toBe("advisory");
  });

  it("leave a warning for a volume whose missing backup has an exception", () => {
    const key = "quorum:services.db.volumes";
    const unsavedVolumes = [{ key, volumes: ["data"], isJob: false }];
    const input = { facts: { ...facts, stack: "prod", unsavedVolumes }, resources: [] };
    const lines: string[] = [];
    const report = checkPolicy(input, { ...none, ...except({ rule: "backups", object: key }) }, today);
    enforce(report, (line) => lines.push(line));
    expect(lines[0]).toContain(`warning: ${key} contain data, but there is no backup of data;`);
  });

  it("decide what stops a run, and with which exit code", () => {
    const lines: string[] = [];
    const log = (line: string) => lines.push(line);
    enforce(check({}, [bare], "dev"), log);
    expect(lines.filter((line) => line.startsWith("advisory: probes: Deployment apps/bare"))).toHaveLength(2);
    const run = () => {
      enforce(check({}), log);
    };
    expect(run).toThrow(ExitError);
    expect(run).toThrow(
      /stack prod violates the policy, so nothing was changed.*quorum:policy\.exceptions.*probes: Deployment apps\/bare/s,
    );
    try {
      run();
    } catch (error) {
      expect((error as ExitError).code).toBe(3);
    }
  });
});

describe("an exception", () => {
  it("suppresses its findings, which are counted", () => {
    const report = check(except());
    expect(report.violations).toEqual([]);
    expect(policySummary(report)).toBe(
      "policy: 14 rules, 1 object: 0 violations, 1 exception with a reason (2 findings)",
    );
    expect(policyText(report)).toContain(`exception  probes: Deployment apps/bare: 2 findings: ${reason}`);
  });

  it("applies to one rule, one object and optionally one field", () => {
    expect(check(except({ rule: "resources" })).violations).toHaveLength(2);
    expect(check(except({ object: "Deployment apps/bar" })).violations).toHaveLength(2);
    expect(check(except({ object: "Deployment apps/b*" })).violations).toHaveLength(0);
    expect(check(except({ object: "Deployment apps.bare" })).violations).toHaveLength(2);
    expect(check(except({ field: "*.livenessProbe" })).violations.map(({ field }) => field)).toEqual([
      "spec.template.spec.containers.bare.readinessProbe",
    ]);
  });

  it("is valid until the end of its last day", () => {
    expect(check(except({ until: today })).violations).toEqual([]);
    const ended = check(except({ until: "2026-11-22" }));
    expect(refusals(ended)).toHaveLength(2);
    expect(policyText(ended)).toContain("ended on 2026-11-22; fix it");
  });

  it("is reported once it is unused", () => {
    expect(policyText(check(except(), [deployment()]))).toContain("no violations, so remove it");
  });

  it("needs a reason, and an existing rule", () => {
    const parse = (exception: object) => () =>
      parseConfig({ ...stackSections("dev"), policy: { exceptions: [exception] } });
    expect(parse({ rule: "probes", object: "Deployment apps/bare", reason: "because" })).toThrow(
      /quorum:policy\.exceptions\.0\.reason is "because".*at least 20 characters/,
    );
    expect(parse({ rule: "probes", object: "Deployment apps/bare" })).toThrow(/exceptions\.0\.reason is missing/);
    expect(parse({ rule: "prods", object: "Deployment apps/bare", reason })).toThrow(
      /exceptions\.0\.rule is "prods".*probes/,
    );
    expect(parse({ rule: "probes", object: "x", reason, until: "soon" })).toThrow(
      /exceptions\.0\.until is "soon".*a day; set it, for example to 2027-06-30/,
    );
  });

  it("expires on the same day under the Pulumi CLI, which turns a date into a timestamp", () => {
    const read = (until: string) =>
      parseConfig({ ...stackSections("dev"), policy: { exceptions: [{ rule: "probes", object: "x", reason, until }] } })
        .policy.exceptions[0]?.until ?? "";
    expect(check(except({ until: read(`${today}T00:00:00Z`) })).violations).toEqual([]);
    expect(policyText(check(except({ until: read("2026-11-22T00:00:00Z") })))).toContain("ended on 2026-11-22; fix it");
    expect(() => read("2027-02-30")).toThrow(/must be a day/);
  });
});

describe("a component's built-in exception", () => {
  const own = [{ rule: "probes" as const, object: "Deployment apps/bare", reason }];
  const judged = (settings: Partial<PolicySettings> = {}, more: Partial<PolicyFacts> = {}) => {
    const input = { facts: { ...facts, own, ...more }, resources: [{ object: bare }] };
    return checkPolicy(input, { ...none, ...settings }, today);
  };

  it("needs no stack file entry, and is reported as built in", () => {
    expect(judged().violations).toEqual([]);
    expect(policyText(judged())).toContain(
      `exception  probes: Deployment apps/bare: 2 findings, its part's own: ${reason}`,
    );
  });

  it("does not mark the same exception in an older stack file as unused", () => {
    const { exceptions, violations } = judged(except());
    expect(violations).toEqual([]);
    expect(exceptions.map((one) => [one.own, one.passed.length])).toEqual([[false, 2]]);
  });

  it("does not cover what a user's file adds to the component", () => {
    const patches = { "Deployment apps/bare": { spec: { template: { spec: { containers: null } } } } };
    expect(judged({}, { patches }).violations).toHaveLength(2);
  });
});

describe("a violation caused by Kubernetes fields in a stack file", () => {
  const agent = {
    key: "quorum:services.web",
    name: "web",
    namespace: "apps",
    pod: { hostNetwork: true },
    container: { livenessProbe: null },
  };
  const judged = (objects: readonly PolicyObject[], given = [agent], patches = {}) =>
    checkPolicy(
      { facts: { ...facts, stack: "dev", given, patches }, resources: objects.map((one) => ({ object: one })) },
      none,
      today,
    );
  const namespace = (level: string): PolicyObject => ({
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: "apps", labels: { "pod-security.kubernetes.io/enforce": level } },
  });
  const onHost = deployment({ livenessProbe: undefined }, {}, "web", { hostNetwork: true });

  it("is reported with the user's key", () => {
    expect(judged([onHost]).violations.map(violationLine)).toEqual([
      expect.stringMatching(/^probes: Deployment apps\/web: quorum:services\.web\.container\.livenessProbe is missing/),
      expect.stringMatching(
        /^restricted-security: Deployment apps\/web: quorum:services\.web\.pod\.hostNetwork is true, but/,
      ),
    ]);
    const mounted = deployment({}, {}, "web", { volumes: [{ name: "volume-logs", hostPath: { path: "/var/log" } }] });
    expect(judged([mounted], [{ ...agent, mounts: { logs: {} } }] as never).violations.map(({ key }) => key)).toEqual([
      "quorum:services.web.volumes.logs",
    ]);
    const added = deployment({}, {}, "web", {
      initContainers: [container({ name: "proxy", securityContext: { privileged: true } })],
    });
    const pod = { initContainers: [{ name: "proxy", image: "a" }] };
    expect(judged([added], [{ ...agent, pod }] as never).violations.map(({ key }) => key)).toContain(
      "quorum:services.web.pod.initContainers.proxy.securityContext.privileged",
    );
    const patches = { "Deployment apps/*": { spec: { template: { spec: { hostNetwork: true } } } } };
    expect(judged([onHost], [], patches).violations.map(({ key }) => key)).toEqual([
      undefined,
      "quorum:patches.Deployment apps/*.spec.template.spec.hostNetwork",
    ]);
  });

  it("stops any stack if the namespace would reject the pod", () => {
    const [refused] = refusals(judged([onHost, namespace("restricted")]));
    expect(refused && violationLine(refused)).toBe(
      "restricted-security: Deployment apps/web: quorum:services.web.pod.hostNetwork is true, but pods must not share the host's namespaces, and namespace apps rejects such pods, as it enforces restricted; remove it, or set quorum:services.web.podSecurity to privileged",
    );
    expect(refusals(judged([onHost, namespace("privileged")]))).toEqual([]);
    const root = deployment({ securityContext: { ...(container()["securityContext"] as object), runAsUser: 0 } });
    expect(refusals(judged([root, namespace("baseline")]))).toEqual([]);
    expect(refusals(judged([root, namespace("restricted")]))).toEqual([expect.objectContaining({ refused: true })]);
  });

  it("cannot be excepted if the pod would not start", () => {
    const settings = { ...none, exceptions: [{ rule: "restricted-security", object: "Deployment apps/web", reason }] };
    const resources = [onHost, namespace("restricted")].map((one) => ({ object: one }));
    expect(refusals(checkPolicy({ facts, resources }, settings, today)).map(({ rule }) => rule)).toContain(
      "restricted-security",
    );
  });
});

it("the Markdown table stays intact regardless of a finding's content", () => {
  const piped = object("ConfigMap", "c", { data: { "a|b": "-----BEGIN PRIVATE KEY-----" } });
  const markdown = policyMarkdown(check({}, [piped]));
  expect(markdown).toMatch(/^### Policy of stack prod\n\npolicy: 14 rules, 1 object: 1 violation, /);
  expect(markdown).toContain(
    '| mandatory | no-plain-secrets | ConfigMap apps/c | `data["a\\|b"]` contains a private key',
  );
});

it("stack dev warns about none of its own objects on an existing cluster", async () => {
  const sections = { ...runnableSections("dev"), controlPlane: { mode: "existing", context: "kind-kind" } };
  const resources = objectsOf(await runProgram(sections, { stack: "dev" }), "dev").map((one) => ({ object: one }));
  const config = parseConfig(sections);
  expect(checkPolicy({ facts: policyFacts(config, "dev"), resources }, config.policy, today).violations).toEqual([]);
});
