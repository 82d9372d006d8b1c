import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isProduction } from "../../../policy/check-policy.ts";
import { stringify } from "yaml";
import { isEphemeral } from "../../config/ephemeral.ts";
import { readStackSource } from "../../engine/stack-file/read-stack.ts";
import { list, mapOf } from "../../plan/util/index.ts";
import { pathFrom, readJsonFile } from "../../system/files.ts";
import { nearestWith } from "../../system/package-manager.ts";
import { packageRoot } from "../../system/paths.ts";
import { runProcess } from "../../system/process.ts";
import { isToolContext } from "../../local/tool-clusters.ts";
import { stackNames } from "../options/choose-stack.ts";

const login = ".github/actions/login/action.yml";

/** What the callers depend on. */
interface Repository {
  /** The stacks that CI can reach, in the order of their delivery. */
  readonly stacks: readonly string[];
  /** The stack with `quorum:ephemeral`. */
  readonly template: string | undefined;
  readonly branch: string;
  /** `uses` of a reusable workflow. */
  readonly uses: (name: string) => string;
  /** Inputs of all reusable workflows that differ from their defaults. */
  readonly inputs: Readonly<Record<string, string>>;
}

/**
 * Writes callers of the reusable workflows for a project's stacks, and the action that logs in. Keeps every file that exists.
 *
 * @returns messages for the user
 * @throws outside a Git repository, and without a stack that CI can reach
 */
export async function writeWorkflows(project: string): Promise<string[]> {
  const top = nearestWith(project, [".git"]);
  if (top === undefined) throw new Error(`--github needs a Git repository, but ${project} is in none; run git init`);
  const published = publishedAt(project);
  const files = callers({
    ...findStacks(project),
    branch: await defaultBranch(top),
    uses: (name) =>
      `${published?.repository ?? "."}/.github/workflows/reusable-${name}.yml${published ? `@${published.tag}` : ""}`,
    inputs: {
      ...(top !== project && { directory: pathFrom(top, project) }),
      ...(nearestWith(project, ["pnpm-lock.yaml"]) !== undefined && {
        install: "corepack pnpm install --frozen-lockfile",
      }),
    },
  });
  const called = [
    ...Object.values(files)
      .join()
      .matchAll(/uses: \.\/(\S+)/g),
  ].map(([, path = ""]) => path);
  for (const path of [login, ...called]) files[path] = readFileSync(join(packageRoot, path), "utf8");
  const written = Object.keys(files).filter((path) => !existsSync(join(top, path)));
  for (const path of written) {
    mkdirSync(dirname(join(top, path)), { recursive: true });
    writeFileSync(join(top, path), files[path] ?? "", { flag: "wx" });
  }
  return [
    ...Object.keys(files).map((path) => `${written.includes(path) ? "written" : "kept"}: ${path}`),
    ...(published === undefined
      ? [
          "reusable-*.yml are copies, as quorum is not installed from GitHub; after an upgrade, delete them and run init --github",
        ]
      : []),
    `next: give GitHub the access to your cluster and registry, which ${login} describes (docs/delivery/delivery.md)`,
  ];
}

/** quorum's repository and version, if it is installed from GitHub. */
function publishedAt(project: string): { readonly repository: string; readonly tag: string } | undefined {
  const manifest = mapOf(
    readJsonFile<unknown>(join(nearestWith(project, ["package.json"]) ?? project, "package.json")),
  );
  const { quorum } = { ...mapOf(manifest["dependencies"]), ...mapOf(manifest["devDependencies"]) };
  const [, repository, tag] =
    /(?:^github:|github\.com[:/])([\w.-]+\/[\w.-]+?)(?:\.git)?#([\w./-]+)$/.exec(String(quorum)) ?? [];
  return repository === undefined || tag === undefined ? undefined : { repository, tag };
}

async function defaultBranch(top: string): Promise<string> {
  const { stdout } = await runProcess("git", ["symbolic-ref", "--short", "refs/remotes/origin/HEAD"], { cwd: top });
  return stdout.trim().replace(/^origin\//, "") || "main";
}

/** Stacks whose names start like these come first, and those of production last. */
const firstStages = ["dev", "test", "qa", "stag"];

function findStacks(root: string): Pick<Repository, "stacks" | "template"> {
  const workspace = { root, stateDir: join(root, ".quorum") };
  const all = stackNames(root).map((stack) => ({ stack, values: readStackSource(workspace, { stack }).values }));
  const remote = all.filter(({ values }) => {
    const { local, context } = mapOf(values["quorum:controlPlane"]);
    return local !== true && !isToolContext(String(context));
  });
  const rank = (stack: string) =>
    isProduction(stack) ? 1 : -firstStages.toReversed().findIndex((start) => stack.startsWith(start)) - 1;
  const stacks = remote
    .flatMap(({ stack, values }) => (isEphemeral(values) ? [] : stack))
    .sort((a, b) => rank(a) - rank(b));
  if (stacks.length === 0)
    throw new Error(
      `--github needs a stack whose cluster GitHub can reach, but there is ${all.length === 0 ? "none" : `only ${list(all.map(({ stack }) => stack))}, on this machine`}; add one with npx quorum new staging --context NAME --registry HOST, and run init --github again`,
    );
  return { stacks, template: remote.find(({ values }) => isEphemeral(values))?.stack };
}

/** One wave for each of a few stacks. Many, such as sites, follow the first in growing waves. */
function wavesOf(stacks: readonly string[]): { readonly name: string; readonly stacks: readonly string[] }[] {
  if (stacks.length <= 4) return stacks.map((stack) => ({ name: stack, stacks: [stack] }));
  const waves = [stacks.slice(0, 1), stacks.slice(1, 4), stacks.slice(4)];
  return waves.map((wave, index) => ({ name: `wave-${index + 1}`, stacks: wave }));
}

function callers({ stacks, template, branch, uses, inputs }: Repository): Record<string, string> {
  const job = (id: string, workflow: string, permissions: string, own: object, needs?: string) => {
    const secrets = [
      "KUBECONFIG",
      "REGISTRY_TOKEN",
      "SSH_KEY",
      "STACK_SECRETS",
      ...(workflow === "ephemeral" ? [] : ["PULUMI_CONFIG_PASSPHRASE", "BACKEND_CREDENTIALS"]),
      ...(workflow === "deploy" ? ["SIGNING_KEY"] : []),
    ];
    const target = uses(workflow);
    return [
      `  ${jobId(id)}:`,
      ...(needs === undefined ? [] : [`    needs: ${jobId(needs)}`]),
      `    uses: ${target}`,
      `    permissions: { ${permissions} }`,
      `    with: ${stringify({ ...own, ...inputs }, { collectionStyle: "flow", lineWidth: 0 }).trim()}`,
      // `inherit` does not reach the repository of another organization.
      ...(target.startsWith("./")
        ? ["    secrets: inherit"]
        : ["    secrets:", ...secrets.map((name) => `      ${name}: \${{ secrets.${name} }}`)]),
    ].join("\n");
  };
  const file = (comment: string, name: string, on: string, jobs: readonly string[]) =>
    `# ${comment}\n# The login to the cluster and the registry is in ${login}.\nname: ${name}\non:\n${on}\npermissions: {}\njobs:\n${jobs.join("\n")}\n`;
  const [reads, comments] = [
    "contents: read, id-token: write",
    "contents: read, id-token: write, pull-requests: write",
  ];
  const daily = '  schedule: [{ cron: "23 4 * * *" }]\n  workflow_dispatch:';
  const waves = wavesOf(stacks);
  const deployments = waves.map(({ name, stacks: own }, index) => {
    const before = waves[index - 1]?.name;
    // A wave that follows production needs its images.
    const needsApproval = waves.slice(0, index + 1).some((wave) => wave.stacks.some(isProduction));
    return job(
      name,
      "deploy",
      `${needsApproval ? "actions: read, " : ""}${reads}, pull-requests: read`,
      {
        stacks: own.join(" "),
        environment: name,
        ...(before && { "images-from": before }),
        ...(needsApproval && { approval: true }),
      },
      before,
    );
  });
  return {
    ".github/workflows/quorum-review.yml": file(
      "The diff, the policy and the preview of each stack, as comments.",
      "Review",
      '  pull_request:\nconcurrency: { group: "review-${{ github.ref }}", cancel-in-progress: true }',
      [job("review", "review", `actions: read, ${comments}`, { stacks: stacks.join(" ") })],
    ),
    ".github/workflows/quorum-deliver.yml": file(
      "Each merge, in waves with the images of the first. Production needs its environment's reviewers, or a start by hand.",
      "Deliver",
      `  push: { branches: [${JSON.stringify(branch)}] }\n  workflow_dispatch:`,
      deployments,
    ),
    ".github/workflows/quorum-drift.yml": file(
      "Fails if a cluster differs from what was last deployed.",
      "Drift",
      daily,
      waves.map(({ name, stacks: own }) =>
        job(name, "drift", reads, { stacks: own.join(" "), environment: `${name}-drift` }),
      ),
    ),
    ...(template !== undefined && {
      ".github/workflows/quorum-ephemeral.yml": file(
        "A stack for each pull request, until it closes.",
        "Ephemeral stacks",
        `  pull_request: { types: [opened, synchronize, reopened, closed] }\n${daily}`,
        [job("stack", "ephemeral", comments, { template, suffix: "-${{ github.repository_id }}" })],
      ),
    }),
  };
}

/** A job's ID starts with a letter, and has no dot. */
const jobId = (name: string): string => name.replaceAll(".", "-").replace(/^(?=[^A-Za-z_])/, "_");
