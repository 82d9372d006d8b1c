import { cpSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { dockerHost } from "../../src/local/tools.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { blockWith } from "../support/code-blocks.ts";
import { packageArchive } from "../support/package-archive.ts";
import { UserRepository } from "../support/user-repository.ts";
import { answerAt, kubeconfig, kubectl } from "./support/quorum.ts";
import { RealCli } from "./support/real-engine/real-cli.ts";
import { withKeys } from "./support/rented/prod-stack.ts";
import { stopAtFirstFailure } from "./support/story.ts";

/** The README's commands for examples/hello, with the installed package on the cluster of `npm start`: first quorum's, then Pulumi's. */
const hello = new UserRepository("hello");
const cli = new RealCli("packaged");
const url = "http://127.0.0.1:8080";
const stackFile = "deploy/Pulumi.dev.yaml";
const [move = "", preview = "", up = "", output = ""] = blockWith("README.md", "pulumi preview").split(/ *#.*\n|\n/);

const type = (lines: string) => hello.shown(`cd deploy\n${lines}`);
const edit = (values: Record<string, unknown>) => hello.write({ [stackFile]: withKeys(hello.read(stackFile), values) });
const inPod = (line: string) => kubectl(["exec", "-n", "hello-dev", "deploy/hello", "--", "sh", "-c", line]);
const volume = { mountPath: "/data", storageGiB: 1 };

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });
stopAtFirstFailure();

beforeAll(async () => {
  cpSync(join(packageRoot, "examples/hello"), hello.directory, { recursive: true });
  hello.write({ "deploy/package.json": '{ "private": true }\n' });
  hello.env = { KUBECONFIG: kubeconfig, DOCKER_HOST: await dockerHost() };
  await hello.shell(`git init --quiet && cd deploy && npm add -D ${await packageArchive()}`);
});

afterAll(async () => {
  // This also removes quorum's records, which Pulumi leaves.
  await type("npx quorum down --yes").finally(() => {
    cli.stop();
    hello.remove();
  });
});

test("init and up deploy the app", async () => {
  const printed = await type(blockWith("README.md", "npx quorum init ", ["sh"]));
  expect(printed).toContain("release 1 is deployed");
  expect(printed).toContain(url);
  await answerAt(url, "Hello, world!\n");
  expect(await hello.shell("git status --porcelain --untracked-files")).not.toMatch(/\.quorum|node_modules/);
});

test("in a backend, pulumi preview shows a change, pulumi up deploys it, and the outputs have its URL", async () => {
  await cli.start("stand-in");
  hello.env = { ...hello.env, ...cli.env, PULUMI_BACKEND_URL: `file://${hello.directory}/..` };
  // The name of its Job is unknown in the preview of new code.
  edit({ "jobs/migrate": { like: "hello", command: ["true"], before: ["hello"] } });
  await type(move);
  hello.write({ "server.mjs": hello.read("server.mjs").replace("Hello", "Welcome") });
  edit({ "services/hello/env/NAME": "Pulumi", "services/hello/volumes": { data: volume }, "storage/retain": false });
  expect(await type(preview)).toMatch(/~ +kubernetes:apps\/v1:Deployment hello\S* update/);
  await answerAt(url, "Hello, world!\n");
  expect(await type(`${up} --yes --skip-preview`)).toMatch(/release \d is deployed/);
  await answerAt(JSON.parse(await type(output)).hello, "Welcome, Pulumi!\n");
});

test("pulumi up refuses a renamed volume, and the app keeps its data", async () => {
  await inPod("echo kept >/data/note");
  edit({ "services/hello/volumes": { uploads: volume } });
  expect(await type(`! ${up} --yes --skip-preview`)).toMatch(/no object was changed[^]*claimName: hello-data/);
  expect(await inPod("cat /data/note")).toBe("kept\n");
  edit({ "services/hello/volumes": { data: volume } });
});

test("pulumi destroy removes the app", async () => {
  await type("pulumi destroy --stack dev --yes");
  expect(await kubectl(["get", "namespaces,persistentvolumes"])).not.toContain("hello");
  await expect(fetch(url)).rejects.toThrow();
});
