import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runtime } from "@pulumi/pulumi";
import { expect, onTestFinished, test, vi } from "vitest";
import { installedCopy, type RunInClone, sourceCopy } from "../installed-copy.ts";
import { fakeKubectl } from "../fake-api/cluster.ts";

const [runInClone, runSources] = [installedCopy(), sourceCopy()];
const stack = {
  "Pulumi.live.yaml": {
    platform: "shared",
    controlPlane: { mode: "existing", context: "shop" },
    services: { web: { image: `registry.example.com/web:1@sha256:${"a".repeat(64)}`, port: 8080 } },
    monitoring: { prometheus: { enabled: false } },
  },
  "cluster.live.yaml": "format: 1\n",
};

/** Renders a stack whose program first runs this code. */
const renderWith = (code: string) =>
  runInClone("render --stack live --out out", {
    ...stack,
    "Pulumi.yaml": "name: shop\nruntime: nodejs\nmain: quorum.cjs\n",
    "quorum.cjs": `${code}\nmodule.exports = () => requireQuorum("src/program/deploy.ts").deploy();`,
  });

test("a command shares no module with an earlier one", async () => {
  const markModules = `const { packageRoot } = requireQuorum("src/roots/index.ts");
const paths = Object.keys(require(packageRoot + "/src/modules.cjs"));
// A render runs its program twice.
if (!require("node:fs").existsSync("marks.json"))
  require("node:fs").writeFileSync("marks.json", JSON.stringify(paths.map((path) => [path, requireQuorum(path).mark === true])));
for (const path of paths) requireQuorum(path).mark = true;`;
  expect((await renderWith(markModules)).code).toBe(0);
  const { root } = await renderWith(markModules);
  const marks = JSON.parse(readFileSync(join(root, "marks.json"), "utf8")) as [string, boolean][];
  expect(marks).toContainEqual(["src/operations/stack/open-cluster.ts", false]);
  expect(marks.filter(([, isMarked]) => isMarked)).toEqual([]);
});

const processState = () => ({
  directory: process.cwd(),
  variables: { ...process.env },
  exitCode: process.exitCode,
  listeners: [process, process.stdout, process.stderr].map((emitter: NodeJS.EventEmitter) =>
    emitter.eventNames().map((name) => [name, emitter.listenerCount(name)]),
  ),
  globals: [console.log, globalThis.requireQuorum, Error.stackTraceLimit],
  pulumi: [runtime.allConfig(), runtime.getStack(), runtime.hasMonitor()],
});

test.each([
  ["succeeds", "", 0],
  ["fails", 'throw new Error("broken");', 1],
  ["has an unhandled rejection", 'Promise.reject(new Error("broken"));', 1],
])("a command whose program %s leaves the test's process as it was", async (title, ending, expectedCode) => {
  // The SDK adds a listener at its first use.
  await renderWith("");
  runtime.setAllConfig({ "test:title": title });
  const before = processState();
  const { code, text } = await renderWith(`process.env.ADDED = "1"; delete process.env.HOME; ${ending}`);
  expect(code, text).toBe(expectedCode);
  expect(processState()).toEqual(before);
});

test("a command that hangs ends with its test", async () => {
  await renderWith("");
  const before = processState();
  onTestFinished(() => expect(processState()).toEqual(before));
  const hang = 'requireQuorum("src/program/deploy.ts").deploy = () => new Promise(() => (process.env.HANGS = "1"));';
  renderWith(hang).catch(() => undefined);
  await vi.waitUntil(() => process.env["HANGS"], { timeout: 600_000 });
});

test("a deployment has the same output and objects as in a process of its own", async () => {
  const deploy = async (run: RunInClone) => {
    const { cluster } = await fakeKubectl();
    const { code, text } = await run("up --stack live", stack);
    // A release and an inventory have their time.
    const objects = cluster.objects.map((object) => (object.kind === "ConfigMap" ? object.metadata.name : object));
    return { code, lines: text.replaceAll(/[\d.]+ s\b/g, "").split("\n"), objects };
  };
  expect(await deploy(runInClone)).toEqual({ ...(await deploy(runSources)), code: 0 });
});
