/**
 * Adds each example of docs/apps to the stack file that `new` writes for an app, as "Edit the stack file" in your-app.md tells the user to.
 * The example must give no warning there, and each of its values must show in the rendered objects.
 *
 * The app takes the place of the bases `web` and `db`; see examples.test.ts. Examples that concern neither are left out, and so are those
 * with a mesh or a control plane of their own, which take long to render.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { isMapping, mapOf, withoutKeys } from "../../src/plan/util/index.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { installedCopy } from "../support/installed-copy.ts";
import { bases, type Example, examplesOf } from "./examples/blocks.ts";
import type { Rendered } from "./examples/render-objects.ts";

const runInClone = installedCopy();
const read = (path: string): string => readFileSync(join(packageRoot, path), "utf8");

const app = {
  ...(withoutKeys(mapOf(parse(read("test/docs/examples/files.yaml"))), "Pulumi.dev.yaml") as Record<string, string>),
  ".env": "SECRET_KEY=sesame\nNODE_ENV=production\nLOG_LEVEL=info\n",
  ".dockerignore": ".quorum\n.env\n",
  "compose.yaml": `services:
  web:
    build: { context: ., args: { NODE_ENV: "\${NODE_ENV}" } }
    command: node server.js
    ports: ["80:8000"]
    env_file: .env
    environment: { DATABASE_URL: "postgres://postgres:example@db/postgres" }
    healthcheck: { test: [CMD, curl, -f, "http://localhost:8000/up"], timeout: 5s }
    cpus: 1.5
    depends_on: [db]
  db:
    image: postgres:18
    environment: { POSTGRES_PASSWORD: example }
    volumes: ["data:/var/lib/postgresql"]
volumes: { data: {} }
`,
};

/** The lists to which the manual says to add an example's entries. It replaces others, such as `args`. */
const collections = ["calls", "after", "outbound", "writable", "envFrom", "initContainers", "exceptions"];
/** The sections whose values are looked for in the objects. */
const ofApp = ["quorum:services", "quorum:jobs", "quorum:images", "quorum:patches"];
/** Fields whose values the objects need not gain: they get another form, are a default, or join an existing rule for the same port. */
const indirect = /\/(after|before|secure|reason|file|strategy|auth-url|outbound\/port|generated\/\w+): |\/calls: .*\./;

function withKeys(file: unknown, example: unknown, key = ""): unknown {
  if (Array.isArray(file) && Array.isArray(example) && collections.includes(key)) {
    const identity = (entry: unknown): string =>
      JSON.stringify(isMapping(entry) ? withoutKeys(entry, "reason") : entry);
    return [...new Map([file, example].flat().map((entry: unknown) => [identity(entry), entry])).values()];
  }
  if (!isMapping(file) || !isMapping(example)) return example;
  // An example with an image shows the whole service, and so all of its volumes.
  const kept = "image" in example ? withoutKeys(file, "volumes") : file;
  const added = Object.entries(example).map(([name, value]) => [name, withKeys(kept[name], value, name)]);
  return { ...kept, ...Object.fromEntries(added) };
}

const layersOf = (steps: Example["steps"]): unknown[] =>
  steps.flatMap((step) => (typeof step !== "string" ? step : /^(web|db)$/.test(step) ? [] : (bases[step] ?? [])));

const concernsApp = ({ steps }: Example): boolean =>
  /"(web|db)\b/.test(JSON.stringify(steps)) && !/quorum:(mesh|controlPlane)/.test(JSON.stringify(layersOf(steps)));

/** Each string and number with its path, which has no positions in lists. */
function fieldsOf(value: unknown, path = ""): (readonly [path: string, value: string])[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldsOf(item, path));
  if (isMapping(value)) return Object.entries(value).flatMap(([key, item]) => fieldsOf(item, `${path}/${key}`));
  return typeof value === "string" || typeof value === "number" ? [[path, String(value)]] : [];
}

/** The fields that the first value has more often than the second. */
function addedFields(after: unknown, before: unknown): ReturnType<typeof fieldsOf> {
  const known = Map.groupBy(fieldsOf(before), String);
  return fieldsOf(after).filter((field) => known.get(String(field))?.pop() === undefined);
}

async function importedSections(): Promise<object> {
  for (const program of ["kubectl", "docker"]) fakeProgram(program, "exit 1");
  const { code, text, root } = await runInClone("new dev --from . --context shop --registry registry.example.com", app);
  expect(code, text).toBe(0);
  const { config } = parse(readFileSync(join(root, "Pulumi.dev.yaml"), "utf8")) as { config: object };
  // The monitoring is most of the time of a render.
  return { ...config, "quorum:monitoring": { prometheus: { enabled: false }, alertmanager: { unattended: true } } };
}

async function renderAll(stacks: readonly unknown[]): Promise<Rendered[]> {
  fakeProgram("helm", read("test/docs/examples/helm.sh"));
  const texts = stacks.map((config) => stringify({ config }, { compat: "yaml-1.1" }));
  const files = { ...app, "stacks.json": JSON.stringify(texts) };
  const script = join(import.meta.dirname, "examples/render-objects.ts");
  const { code, text, root } = await runInClone("stacks.json rendered.json", files, {}, script);
  expect(code, text).toBe(0);
  return JSON.parse(readFileSync(join(root, "rendered.json"), "utf8")) as Rendered[];
}

it("each example of the task pages has its effect on an imported app, without a warning", async () => {
  const examples = globSync("docs/apps/*.md", { cwd: packageRoot })
    .sort()
    .flatMap((page) => examplesOf(page, read(page)).examples.filter(concernsApp));
  expect(examples.length).toBeGreaterThan(40);
  const written = await importedSections();
  const stacks = examples.map(({ steps }) => layersOf(steps).reduce((all, layer) => withKeys(all, layer), written));
  const [before, ...rendered] = await renderAll([written, ...stacks]);
  expect(before?.messages).toEqual([]);

  const problems = examples.flatMap(({ location, steps }, index) => {
    const { objects, messages = ["was not rendered"] } = rendered[index] ?? {};
    const effects = addedFields(objects, before?.objects).map(([path, value]) => `${path}: ${value}`);
    const ignored = addedFields(steps.at(-1), written).flatMap(([path, value]) => {
      const isChecked = ofApp.includes(path.split("/")[1] ?? "") && !indirect.test(`${path}: ${value}`);
      return isChecked && !effects.some((effect) => effect.includes(value)) ? `${path}: ${value} has no effect` : [];
    });
    return [...messages, ...ignored].map((problem) => `${location}: ${problem}`);
  });
  if (problems.length > 0) expect.fail(`see the comment in test/docs/imported-app.test.ts\n\n${problems.join("\n")}`);
});
