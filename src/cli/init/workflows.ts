import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isProduction } from "../../../policy/check-policy.ts";
import { stringify } from "yaml";
import { isEphemeral } from "../../config/ephemeral.ts";
import { parseValues } from "../../engine/stack-file/load-stack.ts";
import { readStack, readStackSource } from "../../engine/stack-file/read-stack.ts";
import { attempt, list, mapOf } from "../../plan/util/index.ts";
import { pathFrom, readJsonFile } from "../../system/files.ts";
import { lockFiles, nearestWith, packageManagerOf } from "../../system/package-manager.ts";
import { packageRoot } from "../../system/paths.ts";
import { runProcess } from "../../system/process.ts";
import { isToolContext } from "../../local/tool-clusters.ts";
import { stackNames } from "../options/choose-stack.ts";
import { buildWarnings, type DeliveredStack, planWaves, runnerOf, type Wave } from "./delivery-waves.ts";
import { registryCluster } from "../../config/cluster-registry.ts";

const login = ".github/actions/login/action.yml";
const deliver = ".github/workflows/quorum-deliver.yml";
const scan = ".github/workflows/quorum-scan.yml";

/** What the callers depend on. */
interface Repository {
  /** The stacks that CI can reach, in the order of their delivery. */
  readonly waves: readonly Wave[];
  /** The stack with `quorum:ephemeral`. */
  readonly template: DeliveredStack | undefined;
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
  const { stacks, template } = findStacks(project);
  const [waves, branch] = [planWaves(stacks), await defaultBranch(top)];
  const manager = packageManagerOf(nearestWith(project, [...lockFiles, ".git"]) ?? project);
  const files = callers({
    waves,
    template,
    branch,
    uses: (name) =>
      `${published?.repository ?? "."}/.github/workflows/reusable-${name}.yml${published ? `@${published.tag}` : ""}`,
    inputs: {
      ...(top !== project && { directory: pathFrom(top, project) }),
      // `review` and `drift` call it too, to install the packages of another commit.
      ...(manager !== "npm" && { install: `corepack enable && ${manager} install --frozen-lockfile` }),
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
  const outdated = [...new Set(called)].filter((path) => readFileSync(join(top, path), "utf8") !== files[path]);
  return [
    ...Object.keys(files).map((path) => `${written.includes(path) ? "written" : "kept"}: ${path}`),
    ...(published === undefined
      ? [
          "reusable-*.yml are copies, as quorum is not installed from GitHub; after an upgrade, delete them and run init --github",
        ]
      : []),
    ...outdated.map(
      (path) =>
        `warning: ${path} differs from this version of quorum; unless you have edited it, delete it and run init --github again`,
    ),
    ...(written.includes(deliver) ? deliveryLines(waves, branch) : []),
    ...(written.includes(scan) ? scanLines(waves) : []),
    ...[...stacks, template ?? []].flat().flatMap(buildWarnings),
    ...(template === undefined
      ? []
      : [
          `every branch can use the environment ephemeral; confine it with npx quorum credentials create deploy --stack ${template.name} (docs/delivery/previews.md)`,
        ]),
    "the workflows need environment secrets, which private repositories lack on GitHub's Free plan; every branch can read a repository secret",
    `next: give GitHub the access to your cluster and registry, which ${login} describes (docs/delivery/delivery.md)`,
  ];
}

function deliveryLines(waves: readonly Wave[], branch: string): string[] {
  const building = waves.slice(1).filter(({ imagesFrom }) => imagesFrom === undefined);
  return [
    `each push to ${branch} starts a delivery; for another branch, edit ${deliver}`,
    ...building.map(
      ({ name }) =>
        `${name} builds its own images, as no earlier stack has the same builds for its platform in a common quorum:images.registry`,
    ),
  ];
}

/** The account for drift can only read. It cannot reach a cluster's registry, where everyone who connects can also push. */
const scanEnvironment = ({ name, hasClusterRegistry }: Wave): string =>
  `${name}-${hasClusterRegistry ? "scan" : "drift"}`;

function scanLines(waves: readonly Wave[]): string[] {
  return waves
    .filter(({ hasClusterRegistry }) => hasClusterRegistry)
    .map(
      (wave) =>
        `the weekly scan reads the cluster's registry, so the environment ${scanEnvironment(wave)} needs a KUBECONFIG with the role developer, or for a tenant deploy (docs/security/scan.md)`,
    );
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

/** Only a clone records the remote's default branch. The current one comes last, as it may be that of a pull request. */
async function defaultBranch(top: string): Promise<string> {
  const git = async (...args: string[]): Promise<string> => (await runProcess("git", args, { cwd: top })).stdout.trim();
  const recorded = await git("symbolic-ref", "--short", "refs/remotes/origin/HEAD");
  if (recorded !== "") return recorded.replace(/^origin\//, "");
  for (const prefix of ["refs/remotes/origin", "refs/heads"])
    for (const name of ["main", "master", "trunk"])
      if ((await git("rev-parse", "--verify", "--quiet", `${prefix}/${name}`)) !== "") return name;
  return (await git("branch", "--show-current")) || "main";
}

/** Stacks whose names start like these come first, and those of production last. */
const firstStages = ["dev", "test", "qa", "stag"];

function findStacks(root: string): { stacks: DeliveredStack[]; template: DeliveredStack | undefined } {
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
  const withImages = (name: string): DeliveredStack => {
    const config = attempt(() =>
      parseValues(readStack(workspace, { stack: name, secrets: "placeholder", allowsTags: true })),
    );
    return { name, images: config?.images, cluster: config && registryCluster(config) };
  };
  const template = remote.find(({ values }) => isEphemeral(values));
  return { stacks: stacks.map(withImages), template: template && withImages(template.stack) };
}

function callers({ waves, template, branch, uses, inputs }: Repository): Record<string, string> {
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
  const stacks = waves.flatMap((wave) => wave.stacks);
  const deployments = waves.map(({ name, stacks: own, imagesFrom, runner }, index) => {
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
        "images-from": imagesFrom,
        runner,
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
    [deliver]: file(
      "Each merge, in waves. A wave without images-from builds its images. Production needs its environment's reviewers, or a start by hand.",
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
    [scan]: file(
      "Fails if a running image has a fixable vulnerability of severity high or above; the input fail-on sets another.",
      "Scan",
      '  schedule: [{ cron: "47 5 * * 1" }]\n  workflow_dispatch:',
      waves.map((wave) =>
        job(wave.name, "scan", reads, { stacks: wave.stacks.join(" "), environment: scanEnvironment(wave) }),
      ),
    ),
    ...(template !== undefined && {
      ".github/workflows/quorum-ephemeral.yml": file(
        "A stack for each pull request, until it closes.",
        "Ephemeral stacks",
        `  pull_request: { types: [opened, synchronize, reopened, closed] }\n${daily}`,
        [
          job("stack", "ephemeral", comments, {
            template: template.name,
            runner: runnerOf(template),
            suffix: "-${{ github.repository_id }}",
          }),
        ],
      ),
    }),
  };
}

/** A job's ID starts with a letter, and has no dot. */
const jobId = (name: string): string => name.replaceAll(".", "-").replace(/^(?=[^A-Za-z_])/, "_");
