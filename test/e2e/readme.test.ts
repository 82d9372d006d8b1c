import { cpSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { shellQuote } from "../../src/plan/util/index.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { blockWith } from "../support/code-blocks.ts";
import { packageArchive } from "../support/package-archive.ts";
import { UserRepository } from "../support/user-repository.ts";
import { givenContext, localCluster } from "./support/hello-target.ts";
import { proof } from "./support/proof.ts";
import { answerAt } from "./support/quorum.ts";
import { withKeys } from "./support/rented/prod-stack.ts";
import { stopAtFirstFailure } from "./support/story.ts";
import { expectTargetsUp } from "./support/targets-up.ts";

/** The README's commands for examples/hello, with the installed package: first quorum's, then Pulumi's. `npm run prove -- --context` runs it too. */
const hello = new UserRepository("hello", {}, proof?.directory);
const target = proof === undefined ? localCluster(dirname(hello.directory)) : givenContext(proof);
const { apps, monitoring } = target.namespaces;
const stackFile = "deploy/Pulumi.dev.yaml";
const commandsWith = (text: string) => blockWith("README.md", text, ["sh"]).split(/ *#.*\n|\n/);
const [init = "", deploy = ""] = commandsWith("npx quorum init ");
const [move = "", preview = "", up = "", output = ""] = commandsWith("pulumi preview");

const type = (lines: string) => hello.shown(`cd deploy\n${lines}`);
const edit = (values: Record<string, unknown>) => hello.write({ [stackFile]: withKeys(hello.read(stackFile), values) });
const inPod = (line: string) => target.kubectl(["exec", "-n", apps, "deploy/hello", "--", "sh", "-c", line]);
const volume = { mountPath: "/data", storageGiB: 1 };

let url = "";
const forward = new AbortController();

/** Runs `quorum open`, which `up` advises where Services get no address, as on kind. @returns the URL that it prints */
async function open(): Promise<string> {
  let printed = "";
  const options = { signal: forward.signal, onStdout: (text: string) => void (printed += text) };
  void hello.tryShell("cd deploy && exec node_modules/.bin/quorum open hello", options);
  return vi.waitUntil(() => /^http\S+(?=\n)/m.exec(printed)?.[0], { timeout: 60_000 });
}

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });
stopAtFirstFailure();

beforeAll(async () => {
  cpSync(join(packageRoot, "examples/hello"), hello.directory, { recursive: true });
  hello.write({ "deploy/package.json": '{ "private": true }\n' });
  hello.env = await target.variables();
  await hello.shell(`git init --quiet && cd deploy && npm add -D ${shellQuote(await packageArchive())}`);
});

afterAll(async () => {
  forward.abort();
  // `npm run prove` removes the stack itself, also after Ctrl-C.
  if (proof !== undefined) return;
  // This also removes quorum's records, which Pulumi leaves.
  await type("npx quorum down --yes").finally(() => {
    target.stop();
    hello.remove();
  });
});

test("init and up deploy the app, and the printed URL answers", async () => {
  await type(`${init} ${target.initOptions}`);
  hello.write({ [stackFile]: target.adaptStack(hello.read(stackFile)) });
  const printed = await type(deploy);
  expect(printed).toContain("release 1 is deployed");
  url = /^urls\.hello +(\S+)/m.exec(printed)?.[1] ?? (await open());
  if (target.url !== undefined) expect(url).toBe(target.url);
  // The name of a cloud's new load balancer takes minutes to resolve.
  await answerAt(url, "Hello, world!\n", 300);
  expect(await hello.shell("git status --porcelain --untracked-files")).not.toMatch(/\.quorum|node_modules/);
});

test("in a backend, pulumi preview shows a change, pulumi up deploys it, and the outputs have its URL", async () => {
  hello.env = { ...hello.env, ...(await target.logIn()) };
  // The name of its Job is unknown in the preview of new code.
  edit({ "jobs/migrate": { like: "hello", command: ["true"], before: ["hello"] } });
  await type(move);
  hello.write({ "server.mjs": hello.read("server.mjs").replace("Hello", "Welcome") });
  edit({ "services/hello/env/NAME": "Pulumi", "services/hello/volumes": { data: volume }, "storage/retain": false });
  expect(await type(preview)).toMatch(/~ +kubernetes:apps\/v1:Deployment hello\S* update/);
  await answerAt(url, "Hello, world!\n");
  expect(await type(`${up} --yes --skip-preview`)).toMatch(/release \d is deployed/);
  await answerAt(url, "Welcome, Pulumi!\n");
  if (!url.includes("//localhost:")) expect(JSON.parse(await type(output))).toMatchObject({ hello: url });
});

test("Pulumi's next preview is empty", () => type(`${preview} --expect-no-changes`));

test("every target of Prometheus is up", () =>
  expectTargetsUp((expression) => {
    const query = ["promtool", "query", "instant", "http://localhost:9090", expression];
    return target.kubectl(["exec", "-n", monitoring, "prometheus-0", "--", ...query]);
  }));

test("pulumi up refuses a renamed volume, and the app keeps its data", async () => {
  await inPod("echo kept >/data/note");
  edit({ "services/hello/volumes": { uploads: volume } });
  expect(await type(`! ${up} --yes --skip-preview`)).toMatch(/no object was changed[^]*claimName: hello-data/);
  expect(await inPod("cat /data/note")).toBe("kept\n");
  edit({ "services/hello/volumes": { data: volume } });
});

test("pulumi destroy removes the app", async () => {
  await type("pulumi destroy --stack dev --yes");
  expect(await target.kubectl(["get", "namespaces,persistentvolumes"])).not.toContain(apps);
  await expect(fetch(url, { signal: AbortSignal.timeout(10_000) })).rejects.toThrow();
});
