import { expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { collectObjects } from "../../src/engine/runtime/collect-objects.ts";
import { evaluatePolicies } from "../../src/engine/session/enforce-policy.ts";
import { mapStrings, stringsIn, valueAt } from "../../src/plan/util/index.ts";
import { rememberSecrets } from "../../src/system/secret-values.ts";
import { type Container, processOf, secretValue } from "../support/container-process.ts";
import { runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const image = "nginx:1.29";
const base = {
  edition: 4,
  images: { registry: "registry.example.com/team", digests: "allowed" },
  monitoring: { alertmanager: { unattended: true } },
  controlPlane: { mode: "existing", context: "my-cluster" },
};

/** Runs a stack in which each string with `canary` is declared as a secret. @param valueOf the value that it has in this run */
async function deployed(written: object, valueOf = (text: string): string => text) {
  const secrets = stringsIn(written).filter(({ text }) => text.includes("canary"));
  const encrypted = secrets.map(({ path }) => path);
  rememberSecrets(secrets.map(({ text }) => valueOf(text)));
  const withValue = (text: string) => (text.includes("canary") ? valueOf(text) : text);
  const sections = mapStrings({ ...base, ...written }, withValue) as Sections;
  const secretSections = [...new Set(encrypted.map(([section = ""]) => section))];
  const desired = collectObjects((await runProgram(sections, { secretSections, encrypted })).resources, "dev");
  const objects = desired.map(({ object }) => object);
  const podOf = (name: string) => {
    const { spec } = objects.find(
      ({ kind, metadata }) => /Deployment|Job/.test(kind) && metadata.name.startsWith(name),
    ) as { spec?: object };
    return valueAt(valueAt(spec, ["jobTemplate", "spec"]) ?? spec, ["template"]) as {
      metadata: object;
      spec: { containers: Container[]; initContainers?: Container[]; volumes: { name: string }[] };
    };
  };
  const processes = (name: string) =>
    [...podOf(name).spec.containers, ...(podOf(name).spec.initContainers ?? [])].map((one) => processOf(one, objects));
  const verdict = evaluatePolicies(parseConfig(sections), "prod", desired)
    .violations.filter(({ rule }) => rule === "no-plain-secrets")
    .map(({ level, object }) => `${level} ${object}`);
  return { objects, podOf, processes, verdict };
}

const placeholder = (): string => "unset:services.web";

it("a declared secret is only in Secrets, and reaches each process, wherever a service or a job has it", async () => {
  const own = { env: [{ name: "STRIPE_SECRET_KEY", value: "canary-$$" }], args: ["--password", "canary-$(PORT)"] };
  const pod = { containers: [{ name: "side", image, ...own }], initContainers: [{ name: "init" }] };
  const stack = {
    services: {
      web: { image, ...own, pod },
      worker: { like: "web", args: own.args },
      fields: { image, container: own },
      shop: { image, port: 80, versions: { v1: own } },
      cache: { image: "redis:8", args: ["--requirepass", "canary-redis"] },
      db: {
        image: "postgres:18",
        env: { POSTGRES_PASSWORD: "canary-db" },
        volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 1, backup: true } },
      },
    },
    mesh: { mode: "existing" },
    jobs: { nightly: { image, schedule: "@daily", ...own }, once: { image, ...own } },
    backup: { repository: "s3:https://s3.example.com/shop", password: "canary-backup" },
  };
  const { objects, processes, verdict } = await deployed(stack);
  expect(stringsIn(objects).filter(({ text }) => text.includes("canary-"))).toEqual([]);
  for (const process of ["web", "worker", "fields", "shop-v1", "nightly", "once"].flatMap(processes))
    expect(process).toMatchObject({ STRIPE_SECRET_KEY: "canary-$$", args: "--password canary-$(PORT)" });
  expect(processes("quorum-exporter-cache")).toMatchObject([{ REDIS_PASSWORD: "canary-redis" }]);
  expect(processes("quorum-exporter-db")).toMatchObject([{ DATA_SOURCE_PASS: "canary-db" }]);
  expect([verdict, (await deployed(stack, placeholder)).verdict]).toEqual([[], []]);
});

it("a secret file keeps its path and its mode beside the plain files", async () => {
  const config = { "app.ini": "canary-file", "plain.ini": "a=1" };
  const pod = { volumes: [{ name: "config", configMap: { defaultMode: 0o755 } }] };
  const { objects, podOf } = await deployed({ services: { web: { image, config, pod } } });
  const secret = { name: "web.inline", items: [{ key: "file.app.ini", path: "app.ini" }] };
  expect(podOf("web").spec.volumes).toContainEqual({
    name: "config",
    projected: { defaultMode: 0o755, sources: [{ configMap: { name: "web-config" } }, { secret }] },
  });
  expect(secretValue(objects, "web.inline", "file.app.ini")).toBe("canary-file");
  expect(objects.find(({ metadata }) => metadata.name === "web-config")?.["data"]).toEqual({ "plain.ini": "a=1" });
});

it("another value restarts the pods and changes nothing else, even if a plain variable has it too", async () => {
  const stack = { services: { web: { image, env: { DB_USER: "canary", DB_NAME: "second-canary" } } } };
  const first = (await deployed(stack)).podOf("web");
  const second = (await deployed(stack, () => "second-canary")).podOf("web");
  expect(second.spec).toEqual(first.spec);
  expect(second.metadata).not.toEqual(first.metadata);
});

it("the policy reports a secret that stays in its object, with the same verdict without its value", async () => {
  const variable = (name: string, key: string, value: string) => ({
    [`Deployment apps/${name}`]: {
      spec: { template: { spec: { containers: [{ name, env: [{ name: key, value }] }] } } },
    },
  });
  const probed = { image, env: { AUTH: "canary-probe" }, probes: { command: ["check", "$(AUTH)"] } };
  const stack = {
    services: { named: { image }, probed, url: { image } },
    patches: { ...variable("named", "DB_PASSWORD", "canary-1"), ...variable("url", "DB", "postgres://a:canary@db/a") },
  };
  const { verdict, podOf } = await deployed(stack);
  expect(podOf("probed").spec.containers[0]?.env).toContainEqual({ name: "AUTH", value: "canary-probe" });
  expect(verdict.sort()).toEqual([
    "advisory Deployment apps/probed",
    "advisory Deployment apps/url",
    "mandatory Deployment apps/named",
  ]);
  expect((await deployed(stack, placeholder)).verdict.sort()).toEqual(verdict);
});
