import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fakeProgram } from "../support/fake-program.ts";
import { InputError, type Problem } from "../../src/plan/util/problems.ts";
import type { ValuePath } from "../../src/config/encrypted.ts";
import { parseConfig } from "../../src/config/parse.ts";
import type { Registration } from "../../src/engine/runtime/registration.ts";
import { monitoringOff } from "../support/monitoring-settings.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { RecordOptions } from "../support/recorder.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";
import { wholeConfig } from "../support/whole-config.ts";
import { packageRoot } from "../../src/system/paths.ts";

interface Schema {
  readonly $ref?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
}

/** Every schema path that accepts `{ secure: … }`; `*` is any name, `#` any list item. */
function encryptedPlaces(schema: Schema, path: ValuePath = []): ValuePath[] {
  if (schema.$ref !== undefined) return schema.$ref.endsWith("/secret") ? [path] : [];
  const { properties = {}, additionalProperties: named, items, anyOf = [], oneOf = [] } = schema;
  return [
    ...[...anyOf, ...oneOf].flatMap((one) => encryptedPlaces(one, path)),
    ...Object.entries(properties).flatMap(([key, one]) => encryptedPlaces(one, [...path, key])),
    ...(typeof named === "object" ? encryptedPlaces(named, [...path, "*"]) : []),
    ...(items === undefined ? [] : encryptedPlaces(items, [...path, "#"])),
  ];
}

/** A sample of the Kubernetes and chart fields, which accept any string. */
const fields = [
  "services.*.container.workingDir",
  "services.*.pod.hostname",
  "jobs.*.container.workingDir",
  "patches.*.metadata.annotations.*",
  "monitoring.grafana.datasources.#.jsonData.*",
  "controlPlane.kubelet.*",
].map((path) => path.split("."));

/** Charts, including Harbor's, and a mesh that the stack installs need Helm: see test/program/manifests.integration.test.ts. */
const needsHelm = /^charts\.|^registry\.(internalSecret|chart)$|^mesh\.jwt\./;

function allPlaces(): ValuePath[] {
  const file = join(packageRoot, "stack.schema.json");
  const { properties } = JSON.parse(readFileSync(file, "utf8")) as Schema;
  const sections = Object.entries(properties?.["config"]?.properties ?? {});
  const places = sections.flatMap(([key, section]) => encryptedPlaces(section, [key.replace("quorum:", "")]));
  const distinct = new Map([...places, ...fields].map((place) => [place.join("."), place]));
  return [...distinct].filter(([name]) => !needsHelm.test(name)).map(([, place]) => place);
}

type Node = Record<string, unknown>;

/** Whether a value already has the path. */
function has(value: unknown, [next, ...rest]: ValuePath): boolean {
  if (next === undefined) return true;
  if (typeof value !== "object" || value === null) return false;
  const below = next === "*" || next === "#" ? Object.values(value) : [(value as Node)[next]];
  return below.some((one) => one !== undefined && has(one, rest));
}

/** Puts a render placeholder at a path, in an entry that has the sibling keys that the path requires. */
function withText(sections: Sections, place: ValuePath): { readonly sections: Sections; readonly path: ValuePath } {
  const changed = structuredClone(sections);
  const path: string[] = [];
  let node: Node = changed;
  for (const [index, step] of place.entries()) {
    const rest = place.slice(index + 1);
    const entries = Object.keys(node);
    const entry =
      rest.length === 0
        ? undefined
        : (entries.find((key) => has(node[key], rest)) ??
          entries.find((key) => has(node[key], rest.slice(0, 1))) ??
          entries[0]);
    const key = step === "*" ? (entry ?? "sample") : step === "#" ? (entry ?? String(entries.length)) : step;
    path.push(key);
    if (rest.length === 0) node[key] = `unset:${path.join(".")}`;
    else if (typeof node[key] !== "object" || node[key] === null) node[key] = rest[0] === "#" ? [] : {};
    node = node[key] as Node;
  }
  return { sections: changed, path };
}

interface Marked {
  readonly sections: Sections;
  /** Indexed by key, such as `quorum:services.web.args.0`. */
  readonly places: ReadonlyMap<string, { readonly place: ValuePath; readonly path: ValuePath }>;
}

function markAll(base: Sections, places: readonly ValuePath[]): Marked {
  const marked = new Map<string, { place: ValuePath; path: ValuePath }>();
  const sections = places.reduce((before, place) => {
    const { sections: after, path } = withText(before, place);
    marked.set(`quorum:${path.join(".")}`, { place, path });
    return after;
  }, base);
  return { sections, places: marked };
}

function problemsOf({ sections, places }: Marked): readonly Problem[] {
  try {
    const encrypted = [...places.values()].map(({ path }) => path);
    parseConfig(sections, { secretSections: Object.keys(sections), encrypted });
    return [];
  } catch (error) {
    if (error instanceof InputError) return error.problems;
    throw error;
  }
}

const notSecret =
  "is { secure: … }, but names, addresses, numbers and enumerated values cannot be secret; write it in plain text";

/** As many paths as can be combined, and the paths that are rejected by name. */
function fit(base: Sections, places: readonly ValuePath[]): { marked: Marked; refused: ValuePath[] } {
  const refused: ValuePath[] = [];
  let left = places;
  for (;;) {
    const marked = markAll(base, left);
    const problems = problemsOf(marked);
    if (problems.length === 0) return { marked, refused };
    const dropped = problems.flatMap(({ key, text }) => {
      const own = marked.places.get(key);
      if (own !== undefined && text === notSecret) refused.push(own.place);
      return own === undefined ? nearest(key, marked) : [own.place];
    });
    if (dropped.length === 0) throw new Error(`the sample is invalid: ${JSON.stringify(problems)}`);
    left = left.filter((place) => !dropped.includes(place));
  }
}

/** The paths below a key, or below its nearest ancestor that has any. */
function nearest(key: string, marked: Marked): ValuePath[] {
  const below = [...marked.places].filter(([one]) => one.startsWith(`${key}.`)).map(([, { place }]) => place);
  return below.length > 0 || !key.includes(".") ? below : nearest(key.slice(0, key.lastIndexOf(".")), marked);
}

/** A resource's non-secret strings that contain a placeholder. */
function disclosed({ name, inputs, secretPaths }: Registration): string[] {
  const isSecret = (path: string) => secretPaths.some((secret) => secret.join(".") === path);
  const walk = (value: unknown, path: string): string[] => {
    if (isSecret(path)) return [];
    if (typeof value === "string") return value.includes("unset:") ? [`${name}: ${path}: ${value}`] : [];
    if (typeof value !== "object" || value === null) return [];
    return Object.entries(value).flatMap(([key, one]) => walk(one, path === "" ? key : `${path}.${key}`));
  };
  return [...(name.includes("unset:") ? [name] : []), ...walk(inputs, "")];
}

/** The secret paths of a small service, optionally with a patch. */
async function secretPathsOf(web: object, options: Omit<RecordOptions, "config">, patch = {}): Promise<string[]> {
  const services = { web: { image: "app", ...web } };
  const patches = { "Deployment apps/web": patch };
  const sections = { ...runnableSections("dev"), services, jobs: {}, monitoring: monitoringOff, patches };
  const { secretPaths } = (await runProgram(sections, options)).get("web-deployment");
  return secretPaths.map((path) => path.join("."));
}

const container = "spec.template.spec.containers.0";

it.each<[string, object, string[]]>([
  ["args", { args: ["--requirepass", "hunter2"] }, [`${container}.args.0`, `${container}.args.1`]],
  ["command", { command: ["redis-server"] }, [`${container}.command.0`]],
  ["labels", { labels: { team: "hunter2" } }, ["metadata.labels.team", "spec.template.metadata.labels.team"]],
  [
    "annotations",
    { annotations: { token: "hunter2" } },
    ["metadata.annotations.token", "spec.template.metadata.annotations.token"],
  ],
  ["container", { container: { workingDir: "/hunter2" } }, [`${container}.workingDir`]],
])("%s of a service is secret if its section has an encrypted value", async (_key, web, paths) => {
  expect(await secretPathsOf(web, { secretSections: ["services"] })).toEqual(expect.arrayContaining(paths));
  expect(await secretPathsOf(web, {})).toEqual([]);
});

it("so is a patch", async () => {
  const patch = { metadata: { annotations: { token: "hunter2" } } };
  expect(await secretPathsOf({}, { secretSections: ["patches"] }, patch)).toEqual(["metadata.annotations.token"]);
});

it("if the encrypted paths are known, all other values stay readable", async () => {
  const web = { args: ["--user", "shop", "--requirepass", "hunter2"], container: { workingDir: "/hidden" } };
  const encrypted = [
    ["services", "web", "args", "3"],
    ["services", "web", "container", "workingDir"],
  ];
  expect(await secretPathsOf(web, { secretSections: ["services"], encrypted })).toEqual([`${container}.workingDir`]);
});

it.each([
  "services.*.image",
  "services.*.replicas",
  "services.*.ingress.hostname",
  "services.*.outbound.#.subnet",
  "jobs.*.schedule",
  "manifests.*.files.#",
  "monitoring.signIn.issuerUrl",
  "monitoring.existing.otlp.endpoint",
  "security.quota.apps.pods",
])("%s cannot be encrypted", (place) => {
  const marked = markAll(samples(), [place.split(".")]);
  expect(problemsOf(marked)).toContainEqual(
    expect.objectContaining({ key: [...marked.places.keys()][0], text: notSecret }),
  );
});

it("marking strings as secret changes no object", async () => {
  const base = samples();
  const { pay, ...services } = base["services"] as Record<string, object>;
  const more = {
    labels: { "sidecar.istio.io/inject": "true" },
    annotations: { "traffic.sidecar.istio.io/excludeOutboundPorts": "5432" },
  };
  const sections = { ...base, services: { ...services, pay: { ...pay, ...more } } };
  const objects = async (options: Omit<RecordOptions, "config">) =>
    objectsOf(await runProgram(sections, options))
      .map((object) => JSON.stringify(object))
      .sort();
  const plain = await objects({});
  expect(await objects({ secretSections: Object.keys(sections) })).toEqual(plain);
  // A string that occurs in most of them.
  const encrypted = [["monitoring", "signIn", "clientId"]];
  expect(await objects({ secretSections: ["monitoring"], encrypted })).toEqual(plain);
});

it("no encrypted value appears in plain text in a resource or an output, at any schema path", async () => {
  const plain: string[] = [];
  let left = allPlaces();
  const dnsPods = [{ namespace: "dns", labels: { app: "dns" } }];
  const existing = { ...samples(), controlPlane: { mode: "existing", context: "kind", dnsPods } };
  // A password for the dashboards excludes TLS inside the monitoring.
  const withoutTls = { ...samples(), monitoring: { ...samples()["monitoring"], tls: undefined } };
  // The token is outside of cert-manager's chart, so any chart can take its place.
  fakeProgram("helm", readFileSync(join(packageRoot, "test/docs/examples/helm.sh"), "utf8"));
  const dns = { provider: "cloudDNS", token: "x", zones: ["example.com"], settings: { project: "shop" } };
  const withDns = { ...samples(), ingress: { ...samples()["ingress"], acme: { dns, chart: "test/fixtures" } } };
  for (const base of [samples(), existing, withoutTls, withDns]) {
    // Some are mutually exclusive, and are tried in the next round.
    for (let tried = Infinity; left.length < tried;) {
      tried = left.length;
      const { marked, refused } = fit(base, left);
      const made = [...marked.places.values()];
      const secretSections = Object.keys(base);
      // The Pulumi CLI reports only the sections.
      for (const encrypted of made.length === 0 ? [] : [made.map(({ path }) => path), undefined]) {
        const { resources, outputs } = await runProgram(marked.sections, { preview: true, secretSections, encrypted });
        plain.push(...resources.flatMap(disclosed), ...(JSON.stringify(outputs).match(/unset:[^"]*/g) ?? []));
      }
      const done = [...refused, ...made.map(({ place }) => place)];
      left = left.filter((place) => !done.includes(place));
    }
  }
  expect(plain).toEqual([]);
  // A new key needs its required siblings in `samples`.
  expect(left.map((place) => place.join("."))).toEqual([]);
});

/** A stack with the sibling keys that each path requires. */
function samples(): Sections {
  const whole = wholeConfig(runnableSections("dev"));
  const { metricsdemo, pay, ...services } = whole["services"] as Record<string, object>;
  const texts = ["exact", "prefix", "regex"].map((kind) => ({ [kind]: "/x" }));
  const matches = texts.flatMap((one) => [
    { headers: { sample: one }, to: "v2.0" },
    { path: { ...one }, to: "v2.0" },
  ]);
  const volumes = { sample: { mountPath: "/sample", emptyDir: {} } };
  const placement = { tolerations: [{ key: "dedicated" }] };
  const calls = [{ namespace: "data" }];
  const calledFrom = [{ namespace: "data", labels: { app: "reports" } }];
  const env = [{ name: "SAMPLE", value: "x" }];
  const { prometheus, alertmanager, grafana, ...monitoring } = whole["monitoring"] as Record<string, object>;
  return {
    ...whole,
    images: { ...whole["images"], pull: { "registry.example.com": { username: "robot", password: "x" } } },
    services: {
      metricsdemo: { ...metricsdemo, volumes, placement, ingress: { hostname: "shop.example.net" }, calls, calledFrom },
      pay: { ...pay, route: { matches } },
      ...services,
      listed: {
        image: "app",
        port: 8080,
        env,
        versions: { v1: { env, volumes: { sample: { ...volumes.sample, backup: { dump: ["x"], load: ["x"] } } } } },
      },
    },
    jobs: {
      sample: { image: "app", schedule: "@daily", volumes, placement, calls },
      "listed-job": { image: "app", schedule: "@daily", env },
    },
    manifests: { reports: { files: ["test/fixtures/manifests/reports"], calls, calledFrom } },
    mesh: { ...whole["mesh"], kiali: { expose: { port: 20001 } } },
    controlPlane: {
      ...whole["controlPlane"],
      issuers: { sample: { url: "https://login.example.com", audiences: ["quorum"] } },
      balancer: { kind: "kube-vip", address: "192.0.2.10" },
    },
    registry: {
      kind: "distribution",
      hostname: "images.example.com",
      htpasswd: "ci:$2y$10$abcdefghijklmnopqrstuvABCDEFGHIJKLMNOPQRSTUVWXYZ01234",
    },
    patches: { "ConfigMap */*": { metadata: { annotations: { sample: "x" } } } },
    monitoring: {
      ...monitoring,
      prometheus: {
        ...prometheus,
        scrape: [
          { job: "windows", targets: ["192.0.2.40:9182"] },
          { job: "db", pods: { namespace: "data", labels: { app: "db" }, port: 9187 } },
        ],
        remoteWrite: [{ url: "https://metrics.example.com/push" }],
        customRules: { NodeMemoryFull: { severity: "warning" } },
      },
      alertmanager: { ...alertmanager, deadMansSwitch: { url: "https://watch.example.com" } },
      grafana: { ...grafana, datasources: [{ name: "shop", type: "postgres", url: "db.example.com:5432" }] },
      loki: { s3: { endpoint: "https://s3.example.com", bucket: "logs" }, expose: { port: 3100 } },
      dashboards: {
        ...monitoring["dashboards"],
        ingress: { hostname: "dashboards.example.net", tls: {} },
      },
    },
  };
}
