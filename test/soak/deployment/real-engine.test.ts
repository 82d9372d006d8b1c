import { afterAll, beforeAll, expect, test } from "vitest";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { kubectl, objectsOf, succeed } from "../../e2e/support/quorum.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";

/** Previews and documents of the Pulumi CLI, compared with the direct engine. one-deployment.test.ts has the stories that both share. */
const stack = new OwnStack("real-engine");
stack.engine = "cli";
const cli = new RealCli();
const { env } = cli;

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

beforeAll(() => cli.start());
afterAll(() => succeed(["down", ...stack.flags(sections("hello"))], env).finally(() => cli.stop()));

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
  const { stdout } = await up("hello");
  expect(Number(/\+ (\d+) created/.exec(stdout)?.[1])).toBe(create);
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
  expect(same).toBeGreaterThan(0);
  const direct = [...stack.flags(sections("hello")).slice(0, -1), "direct"];
  const { stdout } = await succeed(["preview", "--json", ...direct], env);
  const { objects: listed } = JSON.parse(stdout) as { objects: { action: string }[] };
  // Objects that it would only adopt already match the program.
  const differing = listed.filter(({ action }) => action !== "adopt");
  expect(differing).toEqual([]);
});

test("previews a changed variable as one update", async () => {
  expect(await previewed("goodbye")).toMatchObject({ update: 1 });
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
