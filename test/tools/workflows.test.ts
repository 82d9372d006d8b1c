import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { checkSteps } from "../../tools/check-steps.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { runProcess } from "../../src/system/process.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { scriptSteps, stepScript } from "../support/workflow-steps.ts";

const directory = join(packageRoot, ".github/workflows");

interface Step {
  readonly name?: string;
  readonly uses?: string;
  readonly run?: string;
  readonly with?: Readonly<Record<string, unknown>>;
  readonly env?: Readonly<Record<string, string>>;
}
interface Concurrency {
  readonly group: string;
  readonly "cancel-in-progress": boolean;
  readonly queue?: string;
}
interface Job {
  readonly if?: string;
  readonly needs?: string | readonly string[];
  readonly environment?: string;
  readonly permissions: Readonly<Record<string, string>>;
  readonly "timeout-minutes": number;
  readonly concurrency?: Concurrency;
  readonly steps: readonly Step[];
  /** Of a job that calls a reusable workflow. */
  readonly uses?: string;
  readonly with?: Readonly<Record<string, string>>;
}
interface Workflow {
  readonly on: Readonly<Record<string, unknown>>;
  readonly permissions: object;
  readonly concurrency: Concurrency;
  readonly jobs: Readonly<Record<string, Job>>;
}

const files = readdirSync(directory).sort();
const sources = new Map(files.map((name) => [name, readFileSync(join(directory, name), "utf8")]));
const workflows = new Map([...sources].map(([name, text]) => [name, parse(text) as Workflow]));
const workflow = (name: string) => {
  const found = workflows.get(name);
  if (found === undefined) throw new Error(`${name} is no workflow`);
  return found;
};
const jobs = [...workflows].flatMap(([file, { jobs: all }]) =>
  Object.entries(all).flatMap(([name, job]) => (job.uses === undefined ? [{ place: `${file} ${name}`, job }] : [])),
);
/** It has the permissions of its caller, as the callers of earlier releases grant fewer than today's. */
const inheriting = "reusable-deploy.yml";
const login = readFileSync(join(directory, "../actions/login/action.yml"), "utf8");
const runs = (commands: RegExp) => jobs.filter(({ job }) => job.steps.some(({ run = "" }) => commands.test(run)));

describe("the steps of `npm run check`", () => {
  test("match those of the pull request workflow, in the same order", () => {
    const steps = workflow("pull-request.yml").jobs["check"]?.steps ?? [];
    const ran = steps.filter(({ run }) => run !== undefined);
    expect(ran.map(({ run }) => run)).toEqual(checkSteps.map(({ name }) => `npm run check -- ${name}`));
    // A failing step does not hide the others.
    for (const step of ran) expect(step).toMatchObject({ if: "${{ !cancelled() }}" });
  });

  test("have the full history, which the secret scan reads", () => {
    for (const file of ["pull-request.yml", "deliver.yml"])
      expect(workflow(file).jobs["check"]?.steps[0]?.with, file).toMatchObject({ "fetch-depth": 0 });
  });

  test("all run before a merge is delivered", () => {
    const { check, dev } = workflow("deliver.yml").jobs;
    expect(check?.steps.map(({ run }) => run)).toContain("npm run check");
    expect(dev?.needs).toBe("check");
  });
});

describe("every job", () => {
  test("has a timeout and explicit permissions, and its workflow grants none", () => {
    for (const { place, job } of jobs) {
      expect(job["timeout-minutes"], place).toBeGreaterThan(0);
      if (place === `${inheriting} deploy`) continue;
      expect(Object.keys(job.permissions).length, place).toBeGreaterThan(0);
      expect(
        Object.entries(job.permissions).filter(
          ([key, may]) => may === "write" && !["id-token", "pull-requests"].includes(key),
        ),
        place,
        // The manifests go to a separate branch.
      ).toEqual(place === "deliver-gitops.yml render" ? [["contents", "write"]] : []);
    }
    for (const [name, { permissions, concurrency }] of workflows) {
      expect(permissions).toEqual(name === inheriting ? undefined : {});
      if (!name.startsWith("reusable-")) expect(concurrency.group).not.toBe("");
    }
  });

  test("pins each action to one commit, with the version in a comment", () => {
    const pins = new Map<string, string>();
    for (const [name, text] of [...sources, ["login", login] as const])
      for (const [line, action = "", commit = ""] of text.matchAll(/uses: (\S+?)@(.*)$/gm)) {
        expect(commit, `${name}: ${line}`).toMatch(/^[0-9a-f]{40} # v\d+\.\d+\.\d+$/);
        expect(pins.get(action) ?? commit, `${name}: ${action}`).toBe(commit);
        pins.set(action, commit);
      }
    expect([...pins.keys()]).toContain("pulumi/actions");
  });

  test("puts no expression into a script, where its value would be executed", () => {
    for (const { place, job } of jobs) for (const { run } of job.steps) expect(run ?? "", place).not.toContain("${{");
  });

  test("leaves no token in its checkout, and refers only to existing, executable scripts", () => {
    for (const { place, job } of jobs)
      for (const { uses, run, with: given } of job.steps) {
        if (uses?.startsWith("actions/checkout@")) expect(given?.["persist-credentials"], place).toBe(false);
        for (const [script] of (run ?? "").matchAll(/\.github\/scripts\/[\w-]+\.sh/g))
          expect(statSync(join(packageRoot, script)).mode & 0o111, script).not.toBe(0);
      }
  });

  test("that builds images has the full history, which the image labels come from", () => {
    const seeing = runs(/quorum (up|preview|deliver|drift) /);
    expect(seeing).toHaveLength(4);
    for (const { place, job } of seeing)
      expect(job.steps.find(({ uses }) => uses?.startsWith("actions/checkout@"))?.with, place).toMatchObject({
        "fetch-depth": 0,
      });
  });

  test("uses the releases of Node and Pulumi that package.json pins", () => {
    const { devDependencies: pinned } = JSON.parse(readFileSync(join(packageRoot, "package.json"), "utf8")) as {
      devDependencies: Record<string, string>;
    };
    for (const { place, job } of jobs)
      for (const { uses = "", with: given } of job.steps) {
        if (uses.startsWith("actions/setup-node@")) expect(given?.["node-version"], place).toBe(pinned["node"]);
        if (uses.startsWith("pulumi/actions@")) expect(given?.["pulumi-version"], place).toBe(pinned["@pulumi/pulumi"]);
      }
    expect(login).toContain(`pulumi-version: ${pinned["@pulumi/pulumi"]}`);
  });
});

describe("permissions", () => {
  const ownBranch = "github.event.pull_request.head.repo.full_name == github.repository";

  test("the checks of a pull request deploy nothing, and get no lasting secret here", () => {
    expect(sources.get("pull-request.yml")).not.toMatch(/secrets[.:]/);
    expect(sources.get("reusable-review.yml")).not.toMatch(/quorum (up|deliver|down) /);
    for (const [name, { on }] of workflows) expect(Object.keys(on), name).not.toContain("pull_request_target");
  });

  test("a fork's code runs without credentials, and gets no preview and no stack", () => {
    const { diff, comment, preview } = workflow("reusable-review.yml").jobs;
    for (const job of [workflow("pull-request.yml").jobs["check"], diff])
      expect(job?.permissions).toEqual({ contents: "read" });
    expect(JSON.stringify(diff)).not.toMatch(/secrets\.|login/);
    for (const job of [comment, preview, workflow("reusable-ephemeral.yml").jobs["stack"]])
      expect(job?.if).toContain(ownBranch);
  });

  test("a branch is previewed only in environments with reviewers; its diff needs no approval", () => {
    const { diff, preview } = workflow("reusable-review.yml").jobs;
    expect(diff).not.toHaveProperty("environment");
    expect(preview).toMatchObject({
      strategy: { matrix: { stack: "${{ fromJSON(needs.comment.outputs.stacks) }}" } },
      environment: "${{ matrix.stack }}-preview",
    });
    // Daily jobs must not wait for a reviewer.
    expect(workflow("drift.yml").jobs["drift"]?.with?.["environment"]).toBe("${{ matrix.stack }}-drift");
  });

  test("dev is previewed without a reviewer only with a token that reads no other stack", () => {
    expect(workflow("pull-request.yml").jobs["review"]?.with?.["without-review"]).toContain(
      "vars.PULUMI_DEV_TEAM != '' && 'dev'",
    );
    expect(login.match(/inputs\.stacks == 'dev' && fromJSON\(inputs\.variables\)\.PULUMI_DEV_TEAM/g)).toHaveLength(2);
  });

  test("each job that reaches a cluster logs in first, at the one place", () => {
    for (const { place, job } of runs(/quorum (up|down|preview|deliver|drift|ephemeral|supply-chain) /)) {
      // A cluster that the job creates needs no login.
      if (job.steps.some(({ run = "" }) => run.includes("kind create cluster"))) continue;
      // The command github only talks to GitHub.
      const first = job.steps.findIndex(({ run = "" }) => /npx --no quorum (?!github )/.test(run));
      expect(
        job.steps.slice(0, first).map(({ uses }) => uses),
        place,
      ).toContain("./.github/actions/login");
    }
  });

  test("a delivery asks for no permission that an earlier caller lacks, and writes nothing to the repository", () => {
    expect(workflow(inheriting).jobs["deploy"]).not.toHaveProperty("permissions");
    const callers = Object.values(workflow("deliver.yml").jobs).filter(({ uses }) => uses?.endsWith(inheriting));
    const granted = { contents: "read", "id-token": "write", "pull-requests": "read" };
    expect(callers.map(({ permissions }) => permissions)).toEqual([granted, granted]);
  });

  test("each job that opens a state gives the login its passphrase and credentials; an ephemeral stack gets none", () => {
    const given = ({ job }: (typeof jobs)[number]) => {
      const inputs = job.steps.find(({ uses }) => uses === "./.github/actions/login")?.with;
      return [inputs?.["passphrase"], inputs?.["backend-credentials"]];
    };
    const secrets = ["${{ secrets.PULUMI_CONFIG_PASSPHRASE }}", "${{ secrets.BACKEND_CREDENTIALS }}"];
    expect(runs(/quorum (preview|deliver|drift) /).map(given)).toEqual([secrets, secrets, secrets]);
    expect(runs(/quorum ephemeral /).map(given)).toEqual([[undefined, undefined]]);
  });

  test("manifests for a GitOps tool are committed after the checks, without access to a cluster", () => {
    const { on, jobs: all } = workflow("deliver-gitops.yml");
    expect(on).toMatchObject({ workflow_run: { workflows: ["Deliver"], branches: ["main"] } });
    expect(all["render"]?.if).toContain("workflow_run.conclusion == 'success'");
    expect(all["render"]?.concurrency).toMatchObject({ "cancel-in-progress": false, queue: "max" });
  });

  test("the job that writes a fork's comment has no write permissions, and the job that posts it runs no fork code", () => {
    const { write, post } = workflow("pull-request-comment.yml").jobs;
    expect(Object.values(write?.permissions ?? {})).not.toContain("write");
    expect(post?.permissions).toEqual({ contents: "read", "pull-requests": "write" });
    expect(
      post?.steps.filter(({ uses }) => uses?.startsWith("actions/checkout@")).map((step) => step.with?.["ref"]),
    ).toEqual([undefined]);
    expect(post?.steps.map(({ with: given }) => given?.["name"])).toContain("comment");
  });

  test("superseded previews are cancelled, an up never is", () => {
    expect(workflow("pull-request.yml").concurrency["cancel-in-progress"]).toBe(true);
    expect(workflow("deliver.yml").concurrency["cancel-in-progress"]).toBe(false);
    for (const { place, job } of runs(/quorum (up|deliver) /))
      expect(job.concurrency?.["cancel-in-progress"], place).toBe(false);
    // By default a third run in a group replaces the waiting second one.
    expect(workflow("reusable-deploy.yml").jobs["deploy"]?.concurrency?.queue).toBe("max");
  });

  test("prod gets the images that dev got, after an approval", () => {
    expect(workflow("deliver.yml").jobs["prod"]).toMatchObject({
      needs: "dev",
      uses: "./.github/workflows/reusable-deploy.yml",
      with: { environment: "prod", "images-from": "dev" },
    });
  });
});

test("a refused preview fails its step, and the comment gets the reason", async () => {
  fakeProgram("npx", "echo refused >&2; exit 3");
  const env = { RUNNER_TEMP: temporaryDirectory(), STACK: "prod" };
  const script = stepScript("workflows/reusable-review.yml", "Preview, with the images that run");
  expect((await runProcess("bash", ["-c", script], { env })).code).toBe(3);
  expect(readFileSync(join(env.RUNNER_TEMP, "Preview of prod.txt"), "utf8")).toBe("refused\n");
});

test("a stack with findings fails the scan, and the next one is still scanned", async () => {
  fakeProgram("npx", 'echo "$*"; [[ $* != *staging* ]] || exit 2');
  const env = { STACKS: "staging prod", FAIL_ON: "high" };
  const { code, stdout } = await runProcess("bash", ["-c", stepScript("workflows/reusable-scan.yml", "Scan")], { env });
  expect(stdout).toContain("quorum supply-chain scan --stack prod --fail-on high");
  expect(code).toBe(2);
});

test("each script with a pipe has the shell that turns on pipefail", () => {
  const steps = files.flatMap((file) => scriptSteps(`workflows/${file}`));
  expect(steps.filter(({ run, shell }) => /(?<!\|)\|(?!\|)/.test(run) && shell !== "bash")).toEqual([]);
});
