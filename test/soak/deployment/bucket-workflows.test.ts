import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import { binaryPath, ensurePart } from "../../../src/local/toolchain/programs.ts";
import { dockerHost } from "../../../src/local/tools.ts";
import type { ProcessResult } from "../../../src/system/process.ts";
import { eventually, kubeconfig, kubectl } from "../../e2e/support/quorum.ts";
import { freePort } from "../../support/free-port.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { smallApp, UserRepository } from "../../support/user-repository.ts";
import { fakeGitHub, stepScript, writtenValues } from "../../support/workflow-steps.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { removeRemains } from "../support/remove-remains.ts";
import { noMonitoring } from "../support/small-sections.ts";

/** The scripts of the workflows with the state in a bucket of a local S3 server. Each job is in a new clone, and has only what its login sets. */
const stack = "bucket";
const cli = new RealCli();
const [main, store] = [new UserRepository("shop", smallApp("hello", 8080)), new UserRepository("store")];
const [key, secret] = ["shop-key", "shop/secret+value"];
let server: ChildProcess | undefined;
let backend: string;

function stackFile(volume: string, mode: string): Record<string, string> {
  const { "current-context": context } = parse(readFileSync(kubeconfig, "utf8")) as { "current-context": string };
  const volumes = { [volume]: { mountPath: "/data", storageGiB: 1, backup: false } };
  const config = {
    "quorum:owner": "shop-3f9a1c",
    "quorum:platform": "shared",
    "quorum:controlPlane": { mode: "existing", context },
    "quorum:namespaces": { apps: stack, monitoring: `${stack}-monitoring` },
    "quorum:images": { registry: "localhost:5000", mirror: "localhost:5000", builds: { shop: { context: "." } } },
    "quorum:storage": { provisioner: "existing", className: "local-path", retain: false },
    "quorum:monitoring": noMonitoring,
    "quorum:services": {
      web: { image: "shop", port: 8080, scrape: false, resources: { cpuMillis: 5 }, env: { MODE: mode }, volumes },
    },
  };
  return { [`Pulumi.${stack}.yaml`]: stringify({ config }, { aliasDuplicateObjects: false }) };
}

async function commit(files: Record<string, string>): Promise<void> {
  main.write(files);
  await main.shell("git add --all && git commit --quiet --message change");
}

/** Starts a job: a new clone, after the login. */
async function startJob(variables: Record<string, string>) {
  const { comments, env } = await fakeGitHub();
  const clone = new UserRepository("shop");
  onTestFinished(() => clone.remove());
  const runner = {
    ...{ ...cli.env, ...env, ...variables, CI: "true", DOCKER_HOST: await dockerHost() },
    ...{ PULUMI_HOME: join(env.RUNNER_TEMP, "pulumi"), AWS_EC2_METADATA_DISABLED: "true" },
    ...{ KUBECONFIG: undefined, PULUMI_BACKEND_URL: undefined, PULUMI_CONFIG_PASSPHRASE_FILE: undefined },
  };
  const step = (file: string, name: string, own: Record<string, string> = {}): Promise<ProcessResult> => {
    clone.env = { ...runner, ...writtenValues(env.GITHUB_ENV), ...own };
    return clone.tryShell(stepScript(file, name));
  };
  await clone.shell(`git clone --quiet ${main.directory} . && cp --archive --link ${main.directory}/node_modules .`);
  const login = "actions/login/action.yml";
  passed(await step(login, "Cluster", { TEXT: readFileSync(kubeconfig, "utf8") }));
  const CREDENTIALS = `AWS_ACCESS_KEY_ID=${key}\nAWS_SECRET_ACCESS_KEY=${secret}`;
  passed(await step(login, "Pulumi backend", { URL: backend, PASSPHRASE: "correct horse", CREDENTIALS }));
  return { step, comments, outputs: () => writtenValues(env.GITHUB_OUTPUT) };
}

function passed({ code, stdout, stderr }: ProcessResult): string {
  expect(code, stdout + stderr).toBe(0);
  return stdout + stderr;
}

async function deliver(GITHUB_SHA: "plain" | "labelled"): Promise<ProcessResult> {
  const { step, outputs } = await startJob({ STACKS: stack, GITHUB_SHA });
  passed(await step("workflows/reusable-deploy.yml", "Read the label of the merged pull request"));
  return step("workflows/reusable-deploy.yml", "Deliver", { ALLOWED: outputs()["allowed"] ?? "" });
}

/** @returns the exit code of the check, and the comment that the reviewer sees */
async function preview(ALLOWED = ""): Promise<{ code: number; comment: string }> {
  const { step, comments } = await startJob({ STACK: stack });
  const { code } = await step("workflows/reusable-review.yml", "Preview, with the images that run", { ALLOWED });
  passed(await step("workflows/reusable-review.yml", "Post the comment"));
  return { code, comment: comments[0]?.body ?? "" };
}

const claims = () => kubectl(["get", "pvc", "--namespace", stack, "--output", "jsonpath={.items[*].metadata.name}"]);

beforeAll(async () => {
  await ensureImages(["node"], console.log);
  await ensurePart("versitygw", console.log);
  await cli.start();
  const address = `127.0.0.1:${await freePort()}`;
  mkdirSync(join(store.directory, "state"));
  const flags = ["--port", address, "--access", key, "--secret", secret, "--quiet", "posix", store.directory];
  server = spawn(binaryPath("versitygw", "versitygw"), flags, { stdio: "ignore" });
  await eventually("the S3 server", 30, () => fetch(`http://${address}`));
  backend = `s3://state?endpoint=http://${address}&use_path_style=true&region=us-east-1`;
  main.env = { KUBECONFIG: kubeconfig };
  main.write(stackFile("data", "first"));
  await main.shell(`git init --quiet && npm install -D ${await packageArchive()}
    npx --no quorum init --github && npx --no quorum inspect`);
  await commit({ ".dockerignore": "*\n!server.cjs\n" });
});

afterAll(async () => {
  server?.kill();
  cli.stop();
  for (const repository of [main, store]) repository.remove();
  await removeRemains(stack);
});

test("the first delivery creates the stack in the bucket", async () => {
  expect(passed(await deliver("plain"))).toContain("engine: Pulumi CLI (new in s3://state)");
  expect(await store.shell("ls state/.pulumi/stacks/*")).toContain(`${stack}.json`);
});

test("a pull request's check is a pulumi preview with its one change, which the next delivery makes", async () => {
  await commit(stackFile("data", "second"));
  const { code, comment } = await preview();
  expect(comment).toMatch(/Previewing update[^]*~ 1 to update/);
  expect(comment).not.toMatch(/to (create|delete|replace)|\p{Cc}\[/u);
  expect(code).toBe(0);
  passed(await deliver("plain"));
  expect(await kubectl(["exec", "deployment/web", "--namespace", stack, "--", "printenv", "MODE"])).toBe("second\n");
  const { step } = await startJob({ STACKS: stack });
  passed(await step("workflows/reusable-drift.yml", "Compare"));
});

test("a refusal fails the check and is in the comment; the label allows the preview and the delivery", async () => {
  await commit(stackFile("files", "second"));
  const refused = await preview();
  expect(refused.comment).toContain(`quorum:allowEmptyVolumes: { ${stack}/web-data: ${stack}/web-files }`);
  expect(refused.code).toBe(3);
  expect((await deliver("plain")).code).toBe(3);
  expect(await claims()).toBe("web-data");
  const allowed = await preview("true");
  expect(allowed.code, allowed.comment).toBe(0);
  passed(await deliver("labelled"));
  expect(await claims()).toContain("web-files");
});
