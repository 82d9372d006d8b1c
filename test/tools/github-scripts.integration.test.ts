import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import { runProcess } from "../../src/system/process.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { fakeGitHub, stepScript, writtenValues } from "../support/workflow-steps.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { packageRoot } from "../../src/system/paths.ts";

/**
 * The scripts that the workflows run, tested with fakes for the programs that talk to GitHub and the cluster.
 */
const scripts = join(packageRoot, ".github/scripts");

interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The calls of the fakes, one per line. */
  readonly called: readonly string[];
}

/** Runs a script in an empty directory. */
async function run(
  script: string,
  args: readonly string[] = [],
  { env = {}, cwd = temporaryDirectory() }: { env?: Record<string, string>; cwd?: string } = {},
): Promise<Ran> {
  const log = join(cwd, "called");
  writeFileSync(log, "");
  const ended = await runProcess(join(scripts, script), args, { cwd, env: { ...env, CALLED: log } });
  return { ...ended, called: readFileSync(log, "utf8").split("\n").slice(0, -1) };
}
const note = (name: string) => `echo "${name} $*" >> "$CALLED"`;

it("the restore drill's report shows both outputs, and fails if either command fails", async () => {
  fakeProgram("npm", `${note("npm")}\necho "said of $5"; [ "$5" != list ]`);
  const cwd = temporaryDirectory();
  const page = join(cwd, "page.md");
  const { code, called } = await run("report-drill.sh", ["prod"], { cwd, env: { GITHUB_STEP_SUMMARY: page } });
  expect(called).toEqual(["list", "drill"].map((task) => `npm run --silent backup -- ${task} etcd --stack prod`));
  expect(code).toBe(1);
  expect(readFileSync(page, "utf8")).toBe(
    "## etcd: list\n```\nsaid of list\n```\n## etcd: drill\n```\nsaid of drill\n```\n",
  );
});

const takeKey = (cwd: string, env: Record<string, string>) =>
  runProcess("bash", ["-c", stepScript("actions/login/action.yml", "Hosts")], { cwd, env });

it("the hosts' SSH key is loaded into an agent for this run if the stack specifies no file", async () => {
  const cwd = temporaryDirectory();
  const file = join(cwd, "id");
  await runProcess("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "the key", "-f", file]);
  const later = join(cwd, "env");
  const env = { GITHUB_ENV: later, KEY: readFileSync(file, "utf8").trim(), FILE: "" };
  expect(await takeKey(cwd, env)).toMatchObject({ code: 0, stderr: "" });
  const { SSH_AGENT_PID, ...agent } = parseEnv(readFileSync(later, "utf8"));
  onTestFinished(() => void process.kill(Number(SSH_AGENT_PID)));
  expect((await runProcess("ssh-add", ["-l"], { env: agent })).stdout).toContain("the key");
});

it.each(["keys/id", "~/keys/id"])("the hosts' SSH key is written where the stack expects it: %s", async (file) => {
  const cwd = temporaryDirectory();
  await takeKey(cwd, { HOME: cwd, KEY: "a key", FILE: file });
  expect(readFileSync(join(cwd, "keys/id"), "utf8")).toBe("a key\n");
  expect(statSync(join(cwd, "keys/id")).mode & 0o777).toBe(0o600);
});

/** Runs a step as GitHub does. @returns its result, with what later steps get from it */
async function runStep(file: string, name: string, variables: Record<string, string>, cwd = temporaryDirectory()) {
  const { env } = await fakeGitHub();
  const script = stepScript(file, name);
  const ended = await runProcess("bash", ["-c", script], { cwd, env: { ...env, ...variables } });
  return { ...ended, env: writtenValues(env.GITHUB_ENV), outputs: writtenValues(env.GITHUB_OUTPUT) };
}

describe("the login to a Pulumi backend", () => {
  const logIn = (variables: Record<string, string>, project = "name: shop\n") => {
    const cwd = temporaryDirectory();
    writeFileSync(join(cwd, "Pulumi.yaml"), project);
    return runStep("actions/login/action.yml", "Pulumi backend", variables, cwd);
  };

  it("gives later steps the bucket, its passphrase and its credentials, which it masks", async () => {
    const [URL, PASSPHRASE] = ["s3://state?region=eu-west-1&awssdk=v2", " $(one)\ntwo "];
    const CREDENTIALS = "AWS_ACCESS_KEY_ID=key\r\n\r\nAWS_SECRET_ACCESS_KEY=a%25\\b==\r\n";
    expect(await logIn({ URL, PASSPHRASE, CREDENTIALS })).toEqual({
      code: 0,
      stdout: "::add-mask::key\n::add-mask::a%2525\\b==\n",
      stderr: "",
      outputs: { kind: "bucket" },
      env: {
        PULUMI_BACKEND_URL: URL,
        PULUMI_CONFIG_PASSPHRASE: PASSPHRASE,
        AWS_ACCESS_KEY_ID: "key",
        AWS_SECRET_ACCESS_KEY: "a%25\\b==",
      },
    });
  });

  it.each<[string | undefined, Record<string, string>, string?]>([
    [undefined, {}],
    ["cloud", { ORGANIZATION: "acme" }],
    ["bucket", { ORGANIZATION: "acme", URL: "s3://state" }],
    ["bucket", {}, "name: shop\nbackend:\n  url: s3://state\n"],
  ])("finds the backend %s for %j, and sets no empty passphrase", async (kind, variables, project) => {
    const { code, outputs, env } = await logIn(variables, project);
    expect([code, outputs["kind"], env["PULUMI_CONFIG_PASSPHRASE"]]).toEqual([0, kind, undefined]);
  });

  it("rejects credentials in another form without printing them", async () => {
    const { code, stdout, stderr } = await logIn({ URL: "s3://state", CREDENTIALS: "aws_access_key_id = hidden" });
    expect([code, stdout]).toEqual([
      1,
      expect.stringContaining("BACKEND_CREDENTIALS has a line that is not NAME=value"),
    ]);
    expect(stdout + stderr).not.toContain("hidden");
  });
});

describe("the label allow-empty-volumes", () => {
  const read = (variables: Record<string, string>) =>
    runStep("workflows/reusable-deploy.yml", "Read the label of the merged pull request", variables);

  it.each([
    ["labelled", { allowed: "true" }],
    ["hotfix", { skipped: "true" }],
    ["plain", {}],
    ["pushed", {}],
  ])("counts only for the merge of its own pull request: %s", async (GITHUB_SHA, outputs) => {
    const result = await read({ GITHUB_SHA });
    expect([result.code, result.stdout, result.outputs]).toEqual([0, "", outputs]);
  });

  it("does not stop the delivery of a caller that cannot read it", async () => {
    const { code, stdout, outputs } = await read({ GITHUB_SHA: "labelled", GITHUB_TOKEN: "other" });
    expect([code, stdout, outputs]).toEqual([0, expect.stringContaining("must grant pull-requests: read"), {}]);
  });
});

it("a run authenticates to the cluster with its own token, requested for that cluster's audience", async () => {
  const asked: string[] = [];
  const issuer = createServer((request, response) => {
    asked.push(`${request.url ?? ""} ${request.headers.authorization ?? ""}`);
    response.end(JSON.stringify({ value: "a token" }));
  });
  await new Promise<void>((resolve) => issuer.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void issuer.close());
  fakeProgram("kubectl", `${note("kubectl $KUBECONFIG")}`);
  const cwd = temporaryDirectory();
  const { code, called, stdout } = await run("sign-in.sh", ["prod"], {
    cwd,
    env: {
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: "this run",
      ACTIONS_ID_TOKEN_REQUEST_URL: `http://127.0.0.1:${(issuer.address() as AddressInfo).port}/token?v=1`,
      CLUSTER_ENDPOINT: "k8s.example.com:6443",
      CLUSTER_CA: Buffer.from("authority").toString("base64"),
    },
  });
  expect(code).toBe(0);
  expect(asked).toEqual(["/token?v=1&audience=k8s.example.com:6443 bearer this run"]);
  expect(stdout).toContain("::add-mask::a token");
  expect(readFileSync(join(cwd, ".quorum/prod.ca.crt"), "utf8")).toBe("authority");
  expect(called).toContain("kubectl .quorum/prod.kubeconfig config set-credentials prod --token a token");
});

describe("the manifests for a GitOps tool", () => {
  it("are committed to their branch, which keeps its other files; without a change there is no commit", async () => {
    const [origin, cwd] = [temporaryDirectory(), temporaryDirectory()];
    const git = async (...args: string[]) => {
      const own = ["-c", "user.name=t", "-c", "user.email=t@example.com", "-c", "init.defaultBranch=main"];
      const { code, stdout, stderr } = await runProcess("git", [...own, ...args], { cwd });
      expect(code, stderr).toBe(0);
      return stdout;
    };
    await git("init", "--quiet", "--bare", origin);
    await git("init", "--quiet");
    await git("remote", "add", "origin", origin);
    writeFileSync(join(cwd, "source"), "1");
    await git("add", ".");
    await git("commit", "--quiet", "--message", "first");
    // A fake render that writes the source's content.
    fakeProgram(
      "npm",
      `${note("npm")}\nwhile [ "$1" != --out ]; do shift; done\nmkdir -p "$2" && cp source "$2/object.yaml"`,
    );
    const deliver = async () => {
      const { code, stdout, stderr } = await run("deliver-render.sh", ["dev", "prod"], {
        cwd,
        env: { BRANCH: "deploy" },
      });
      expect(code, stderr).toBe(0);
      await git("reset", "--quiet", "--hard");
      return stdout;
    };
    const commit = (await git("rev-parse", "HEAD")).trim();
    expect(await deliver()).toBe(`deploy has the manifests of ${commit}\n`);
    expect(await deliver()).toBe("deploy is up to date\n");
    writeFileSync(join(cwd, "source"), "2");
    await git("commit", "--quiet", "--all", "--message", "second");
    expect(await deliver()).toContain("deploy has the manifests of");
    const files = await git("--git-dir", origin, "ls-tree", "-r", "--name-only", "deploy");
    expect(files).toBe("dev/object.yaml\nprod/object.yaml\n");
    expect(await git("--git-dir", origin, "log", "--format=%s", "deploy")).toMatch(
      /^(Render dev prod from \w{10}\n){2}$/,
    );
    expect((await git("worktree", "list")).trim().split("\n")).toHaveLength(1);
  });
});
