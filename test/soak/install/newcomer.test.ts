import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse, parseDocument } from "yaml";
import { runProcess } from "../../../src/system/process.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { eventually, quorum } from "../../e2e/support/quorum.ts";
import { projectRoot } from "../../../src/system/paths.ts";

/**
 * The first steps of a new user, in a separate clone. They need the only local cluster of this machine, so this
 * checkout's is stopped for the test, and restarted afterwards.
 */
let directory: string;
let clone: string;

/** Runs a command as the README shows it. @throws with its output if it fails */
async function npm(...words: string[]): Promise<string> {
  const ended = await runProcess("npm", words, { cwd: clone });
  if (ended.code !== 0)
    throw new Error(`npm ${words.join(" ")} ended with ${ended.code}\n${ended.stdout}\n${ended.stderr}`);
  return ended.stdout;
}

const kubectl = async (...words: string[]) => {
  const kubeconfig = join(clone, ".quorum", "dev.kubeconfig");
  return (await runProcess(binaryPath("kubernetes", "kubectl"), ["--kubeconfig", kubeconfig, ...words])).stdout;
};

/** Changes values of the clone's stack file as an editor would: everything else stays unchanged. */
function edit(changes: readonly (readonly [readonly string[], unknown])[]): void {
  const file = join(clone, "Pulumi.dev.yaml");
  const document = parseDocument(readFileSync(file, "utf8"));
  for (const [path, value] of changes) document.setIn(["config", ...path], value);
  writeFileSync(file, document.toString());
}

/** The mesh settings that docs/apps/mesh.md adds to stack dev. */
function meshOfTheDocuments(): unknown {
  const written = /^For a mesh in stack `dev`[^]*?```yaml\n([^]*?)```/m.exec(
    readFileSync(join(clone, "docs", "apps", "mesh.md"), "utf8"),
  );
  return (parse(written?.[1] ?? "") as { config: Record<string, unknown> }).config["quorum:mesh"];
}

const readyPods = async (app: string) =>
  (
    await kubectl(
      "get",
      "pods",
      "-n",
      "apps",
      "-l",
      `app=${app}`,
      "-o",
      "jsonpath={.items[*].status.conditions[?(@.type=='Ready')].status}",
    )
  )
    .split(" ")
    .filter((status) => status === "True").length;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "newcomer-"));
  clone = join(directory, "quorum");
  await quorum(["local", "reset"]);
  const cloned = await runProcess("git", ["clone", "--quiet", "--no-hardlinks", projectRoot, clone]);
  if (cloned.code !== 0) throw new Error(cloned.stderr);
});
afterAll(async () => {
  await runProcess("npm", ["run", "local", "--", "reset"], { cwd: clone });
  rmSync(directory, { recursive: true, force: true });
  await quorum(["start"]);
});

it("npm start deploys everything, and each URL responds", async () => {
  const output = await npm("start");
  const urls = [...output.matchAll(/^urls\.(\w+)\s+(\S+)$/gm)].map(([, name = "", url = ""]) => [name, url] as const);
  expect(urls.map(([name]) => name)).toEqual(expect.arrayContaining(["app", "prometheus", "alertmanager", "zipkin"]));
  const paths: Readonly<Record<string, string>> = {
    prometheus: "/-/ready",
    alertmanager: "/api/v2/alerts",
    zipkin: "/zipkin/",
  };
  for (const [name, url] of urls)
    await eventually(`${name} at ${url}`, 60, async () =>
      (await fetch(`${url}${paths[name] ?? "/"}`).catch(() => undefined))?.ok ? true : undefined,
    );
  expect(await kubectl("get", "pods", "-A")).toMatch(/metricsdemo/);
});

it("a change of replicas is previewed, applied and observed", async () => {
  expect(await readyPods("metricsdemo")).toBe(2);
  edit([[["quorum:services", "metricsdemo", "replicas"], 3]]);
  const shown = await npm("run", "preview");
  expect(shown).toMatch(/metricsdemo/);
  expect(shown).toMatch(/replicas/);
  expect(await readyPods("metricsdemo")).toBe(2);
  await npm("run", "up", "--", "--stack", "dev");
  expect(await readyPods("metricsdemo")).toBe(3);
});

it("version weights are previewed, applied, and observed in the responses", async () => {
  const small = { image: "app", replicas: 1, resources: { cpuMillis: 10 } };
  const svcb = (first: number, second: number) => ({
    ...small,
    role: "svcb",
    port: 80,
    calls: ["msgd"],
    versions: { "v0.1": { weight: first, replicas: 1 }, "v0.2": { weight: second, replicas: 1 } },
  });
  edit([
    [["quorum:mesh"], meshOfTheDocuments()],
    [["quorum:services", "svca"], { ...small, role: "svca", port: 80, calls: ["svcb"] }],
    [["quorum:services", "msgd"], { ...small, role: "msgd", port: 9997 }],
    [["quorum:services", "svcb"], svcb(100, 0)],
  ]);
  await npm("run", "up", "--", "--stack", "dev");
  expect(await answers()).toEqual(new Set(["v0.1"]));
  edit([[["quorum:services", "svcb"], svcb(0, 100)]]);
  expect(await npm("run", "preview")).toMatch(/svcb/);
  expect(await answers()).toEqual(new Set(["v0.1"]));
  await npm("run", "up", "--", "--stack", "dev");
  await eventually("all requests at v0.2", 60, async () => {
    const seen = await answers();
    return seen.size === 1 && seen.has("v0.2") ? true : undefined;
  });
});

/** The versions of svcb that served ten requests, as svca reports. */
async function answers(): Promise<Set<string>> {
  const script =
    "for(let i=0;i<10;i++){console.log((await (await fetch('http://localhost/pay')).json()).next.version)}";
  const node = ["node", "--input-type=module", "-e", script];
  const output = await kubectl("exec", "-n", "apps", "deploy/svca", "-c", "svca", "--", ...node);
  return new Set(output.trim().split("\n"));
}

it("npx quorum down deletes all of it", async () => {
  await npm("run", "down");
  expect(
    await kubectl("get", "deployments,statefulsets,daemonsets", "-A", "-l", "quorum.dev/stack=dev", "-o", "name"),
  ).toBe("");
});
