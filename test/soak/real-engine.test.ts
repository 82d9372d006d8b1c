import { afterAll, beforeAll, expect, test } from "vitest";
import { partVersion } from "../../src/local/toolchain/parts.ts";
import { OwnStack, type Sections } from "../e2e/support/own-stack.ts";
import { kubectl, objectsOf, succeed } from "../e2e/support/quorum.ts";
import { RealCli } from "./support/real-engine/real-cli.ts";

/**
 * A stack with Pulumi's real engine and its own commands: previewed, deployed, refreshed, changed, destroyed, and
 * compared with the direct engine's result. The Kubernetes provider is Pulumi's own if the machine has it.
 */
const stack = new OwnStack("real-engine");
stack.engine = "cli";
const cli = new RealCli();
const { env } = cli;
const numbers: Record<string, number | string> = {};

const sections = (greeting: string, more = {}): Sections => ({
  images: { ...stack.images, digests: "allowed", builds: {} },
  services: {
    web: {
      image: "busybox",
      command: ["sh", "-c", "trap exit TERM; httpd -f -p 8080 & wait"],
      resources: { cpuMillis: 10 },
      env: { GREETING: greeting, ...more },
      port: 8080,
      scrape: false,
      config: { "a.txt": "a" },
    },
  },
  jobs: { tick: { schedule: "*/5 * * * *", call: "web/" } },
});

beforeAll(async () => {
  await cli.start();
  numbers["engine"] = `Pulumi ${partVersion("pulumi")}`;
});

afterAll(async () => {
  try {
    await succeed(["down", ...stack.flags(sections("hello"))], env);
  } finally {
    cli.stop();
    const lines = Object.entries(numbers).map(([what, value]) => `${what}: ${value}`);
    console.log(lines.join("\n"));
  }
});

/** How many resources a CLI preview would create, change, keep and so on. */
async function previewed(greeting: string): Promise<Readonly<Record<string, number>>> {
  const { stdout } = await succeed(["preview", "--json", ...stack.flags(sections(greeting))], env);
  return (JSON.parse(stdout) as { changeSummary: Record<string, number> }).changeSummary;
}

const up = (greeting: string) => succeed(["up", ...stack.flags(sections(greeting))], env);
/** The stack's objects that are not being deleted. */
const objects = async () =>
  (await objectsOf(stack.name)).filter(
    ({ kind, metadata }) => !["Pod", "ReplicaSet"].includes(kind) && metadata.deletionTimestamp === undefined,
  );

test("is previewed before it exists, and comes up as previewed", async () => {
  const { create = 0 } = await previewed("hello");
  expect(await objects()).toEqual([]);
  numbers["resources previewed"] = create;
  const { stdout, seconds } = await up("hello");
  expect(Number(/\+ (\d+) created/.exec(stdout)?.[1])).toBe(create);
  Object.assign(numbers, { created: create, "seconds until up": Math.round(seconds) });
});

test("prints its outputs, also as the only document of up", async () => {
  const flags = stack.flags(sections("hello"));
  const { stdout, stderr } = await succeed(["up", "--json", ...flags], env);
  expect(JSON.parse(stdout)).toMatchObject({ engine: "cli", outputs: { controlPlane: { mode: "existing" } } });
  expect(stderr).toMatch(/^stack \S+ on context [^]*unchanged/);
  expect((await succeed(["output", "controlPlane.mode", ...flags], env)).stdout).toBe("existing\n");
});

test("then has nothing to change, also under the direct engine", async () => {
  const { same = 0, ...changes } = await previewed("hello");
  expect(changes).toEqual({});
  numbers["unchanged"] = same;
  const direct = [...stack.flags(sections("hello")).slice(0, -1), "direct"];
  const { stdout } = await succeed(["preview", "--json", ...direct], env);
  const { objects: listed } = JSON.parse(stdout) as { objects: { action: string }[] };
  // Objects that it would only adopt already match the program.
  const differing = listed.filter(({ action }) => action !== "adopt");
  numbers["objects that differ between the engines"] = differing.length;
  expect(differing).toEqual([]);
});

test("applies changes, and re-creates objects that a refresh finds missing", async () => {
  expect(await previewed("goodbye")).toMatchObject({ update: 1 });
  await up("goodbye");
  const path = "jsonpath={.spec.template.spec.containers[0].env[?(@.name=='GREETING')].value}";
  expect(await kubectl(["get", "deployment", "web", "-n", stack.apps, "-o", path])).toBe("goodbye");
  await kubectl(["delete", "service", "web", "-n", stack.apps]);
  const refreshed = await cli.run(stack.name, "refresh", "--yes");
  expect(refreshed.code, refreshed.stderr + refreshed.stdout).toBe(0);
  expect(await previewed("goodbye")).toMatchObject({ create: 1 });
  await up("goodbye");
  expect(await kubectl(["get", "service", "web", "-n", stack.apps, "-o", "name"])).toBe("service/web\n");
});

test("drops a variable that the direct engine has set, after the CLI has adopted the stack", async () => {
  const path = "jsonpath={.spec.template.spec.containers[0].env[*].name}";
  const variables = () => kubectl(["get", "deployment", "web", "-n", stack.apps, "-o", path]);
  const flags = () => stack.flags(sections("goodbye", { REMOVED: "1" }));
  await succeed(["up", ...flags().slice(0, -1), "direct"], env);
  await succeed(["up", ...flags()], env);
  expect(await variables()).toContain("REMOVED");
  await up("goodbye");
  expect(await variables()).not.toContain("REMOVED");
});

test("is destroyed completely", async () => {
  const before = (await objects()).length;
  const { stdout } = await succeed(["down", ...stack.flags(sections("goodbye"))], env);
  numbers["destroyed"] = Number(/- (\d+) deleted/.exec(stdout)?.[1]);
  expect(before).toBeGreaterThan(0);
  expect(await objects()).toEqual([]);
});
