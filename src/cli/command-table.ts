import type { OptionName } from "./options/option-table.ts";

type Handler = (argv: string[]) => Promise<number>;

/** The headings of `--help`, in order. */
export const groups = {
  everyday: "Every day",
  operations: "Operations",
  review: "Review and delivery",
  clusters: "Your own clusters",
  maintainers: "Working on quorum, with npm run",
} as const;

/** A command: its summary, its arguments, and how to load it on demand. */
export interface Command {
  readonly group: keyof typeof groups;
  readonly summary: string;
  /** Arguments before the options, one usage per line; without it, only options. */
  readonly words?: readonly string[];
  readonly options: readonly OptionName[];
  /** The options that only some usages take, by usage. @default all usages take all options */
  readonly optionsByUsage?: Readonly<Record<string, readonly OptionName[]>>;
  readonly load: () => Promise<Handler>;
}

const stack = ["stack", "config-file"] as const satisfies readonly OptionName[];
const cluster = [...stack, "context"] as const satisfies readonly OptionName[];
/** The options of a change that do not select a stack or its cluster, and so can apply to several stacks. */
const anyChange = ["engine", "timeout", "existing", "yes", "verbose"] as const satisfies readonly OptionName[];
/** The options of a command that deploys the checkout, whatever the stack runs. */
const overRunning = ["allow-older", "build"] as const satisfies readonly OptionName[];
const change = [...cluster, ...anyChange] as const satisfies readonly OptionName[];

/**
 * The arguments of a command with verbs, for `readVerb`.
 *
 * @param common the options of all usages
 * @param optionsByUsage each usage with its further options; of two that fit the arguments, the first counts
 */
function verbs(
  common: readonly OptionName[],
  optionsByUsage: Readonly<Record<string, readonly OptionName[]>>,
): Pick<Command, "words" | "options" | "optionsByUsage"> {
  const options = [...new Set([...common, ...Object.values(optionsByUsage).flat()])];
  return { words: Object.keys(optionsByUsage), options, optionsByUsage };
}

export const commands: Readonly<Record<string, Command>> = {
  start: {
    group: "clusters",
    summary: "create the local cluster if the stack has one, and deploy the stack",
    options: [...change, "registry", "allow-empty-volumes", "set-secrets", ...overRunning, "compile"],
    load: async () => (await import("./commands/start.ts")).start,
  },
  init: {
    group: "everyday",
    summary: "make this directory a project, with a stack for its Compose file or Dockerfile",
    words: ["[STACK]"],
    options: [
      "from",
      "host",
      "domain",
      "context",
      "registry",
      "local",
      "service",
      "build-stage",
      "profile",
      "env-file",
      "github",
    ],
    load: async () => (await import("./commands/init.ts")).init,
  },
  new: {
    group: "everyday",
    summary: "create a stack file, from another stack, a Compose file, manifests or scratch",
    words: ["STACK"],
    options: [
      "from",
      "host",
      "domain",
      "context",
      "registry",
      "local",
      "service",
      "build-stage",
      "profile",
      "env-file",
    ],
    load: async () => (await import("./commands/new.ts")).newStack,
  },
  inspect: {
    group: "review",
    summary: "record what a stack's plan depends on in its cluster",
    options: cluster,
    load: async () => (await import("./commands/inspect.ts")).inspect,
  },
  up: {
    group: "everyday",
    summary: "deploy a stack",
    options: [
      ...change,
      "registry",
      "allow-empty-volumes",
      "set-secrets",
      ...overRunning,
      "target",
      "json",
      "images-from",
    ],
    load: async () => (await import("./commands/up.ts")).up,
  },
  dev: {
    group: "everyday",
    summary: "deploy a stack and reload your app's code on every change",
    options: [
      ...cluster,
      "registry",
      "timeout",
      "existing",
      "yes",
      "allow-empty-volumes",
      "set-secrets",
      ...overRunning,
      "verbose",
    ],
    load: async () => (await import("./commands/dev.ts")).dev,
  },
  status: {
    group: "everyday",
    summary: "show what runs, and what is wrong with it",
    words: ["[SERVICE…]"],
    options: [...cluster, "watch", "json"],
    load: async () => (await import("./commands/status.ts")).status,
  },
  logs: {
    group: "everyday",
    summary: "print the logs of services and jobs",
    words: ["[SERVICE…]"],
    options: [...cluster, "follow", "since", "tail", "json"],
    load: async () => (await import("./commands/logs.ts")).logs,
  },
  exec: {
    group: "everyday",
    summary: "run a command or a shell in a running pod of a service",
    words: ["SERVICE [-- COMMAND…]"],
    options: [...cluster],
    load: async () => (await import("./commands/exec.ts")).exec,
  },
  run: {
    group: "everyday",
    summary: "run a command or a shell in a new pod of a service",
    words: ["SERVICE [-- COMMAND…]"],
    options: [...cluster, "timeout"],
    load: async () => (await import("./commands/run.ts")).run,
  },
  restart: {
    group: "everyday",
    summary: "replace the pods of services, one at a time",
    words: ["SERVICE…"],
    options: [...cluster, "timeout"],
    load: async () => (await import("./commands/restart.ts")).restart,
  },
  open: {
    group: "everyday",
    summary: "forward a local port to a service or a dashboard",
    words: ["[NAME]"],
    options: [...cluster, "port"],
    load: async () => (await import("./commands/open.ts")).open,
  },
  preview: {
    group: "everyday",
    summary: "preview the changes of up without applying them",
    options: [
      ...cluster,
      "registry",
      "engine",
      "json",
      "existing",
      "allow-empty-volumes",
      "set-secrets",
      "target",
      "verbose",
      "images-from",
      "expect-no-changes",
    ],
    load: async () => (await import("./commands/preview.ts")).preview,
  },
  history: {
    group: "everyday",
    summary: "list a stack's releases, with their commits and changes",
    options: [...cluster, "json"],
    load: async () => (await import("./commands/history.ts")).history,
  },
  rollback: {
    group: "everyday",
    summary: "restore the images, services and jobs of an earlier release",
    words: ["[NUMBER]"],
    options: [...change, "allow-empty-volumes"],
    load: async () => (await import("./commands/rollback.ts")).rollback,
  },
  down: {
    group: "everyday",
    summary: "delete the resources of a stack",
    options: change,
    load: async () => (await import("./commands/down.ts")).down,
  },
  output: {
    group: "everyday",
    summary: "print the outputs of a stack, or one of them, such as urls.web",
    words: ["[NAME]"],
    options: [...cluster, "engine", "json", "show-secrets", "markdown"],
    load: async () => (await import("./commands/output.ts")).output,
  },
  review: {
    group: "review",
    summary: "print the rendered diff and the policy's findings of stacks, for a pull request",
    words: ["[STACK…]"],
    options: ["base", "out", "head-dir", "allow-empty-volumes"],
    load: async () => (await import("./ci/review.ts")).review,
  },
  deliver: {
    group: "review",
    summary: "deploy stacks in order with the images of the first, and stop at one that fails",
    words: ["STACK…"],
    options: ["images-from", "out", ...anyChange, "allow-empty-volumes", "set-secrets", ...overRunning],
    load: async () => (await import("./ci/deliver.ts")).deliver,
  },
  drift: {
    group: "review",
    summary: "check that the clusters of stacks still have what was last deployed",
    words: ["STACK…"],
    options: ["engine"],
    load: async () => (await import("./ci/drift.ts")).drift,
  },
  credentials: {
    group: "review",
    summary: "create or revoke a kubeconfig with which CI can deploy a stack, or only preview it",
    ...verbs(cluster, {
      "create deploy": ["out"],
      "create preview": ["out"],
      "revoke deploy": [],
      "revoke preview": [],
    }),
    load: async () => (await import("./ci/credentials.ts")).credentials,
  },
  github: {
    group: "review",
    summary: "in GitHub Actions: comment on the pull request, or check that environments have reviewers",
    words: ["comment PATH", "reviewed STACK…", "approved ENVIRONMENT"],
    options: [],
    load: async () => (await import("./ci/github.ts")).github,
  },
  config: {
    group: "review",
    summary: "print a stack's merged settings, each with its file and line",
    options: [...stack, "json"],
    load: async () => (await import("./commands/config.ts")).config,
  },
  ephemeral: {
    group: "review",
    summary: "list the stacks of pull requests, or delete old ones",
    ...verbs([...cluster, "older-than", "engine", "json"], { list: [], prune: ["yes"] }),
    load: async () => (await import("./commands/ephemeral.ts")).ephemeral,
  },
  render: {
    group: "review",
    summary: "render manifests: for review, or with --for for Argo CD, Flux or kubectl",
    options: [...cluster, "out", "for", "push", "check"],
    load: async () => (await import("./commands/render.ts")).render,
  },
  handover: {
    group: "review",
    summary: "transfer a running stack to Argo CD, Flux or kubectl, or back to up",
    words: ["argocd", "flux", "kubectl", "quorum"],
    options: [...cluster, "engine", "existing", "show", "yes"],
    load: async () => (await import("./gitops/handover.ts")).handover,
  },
  policy: {
    group: "review",
    summary: "check a stack against the policy rules",
    options: [...cluster, "json", "markdown"],
    load: async () => (await import("./commands/policy.ts")).policy,
  },
  diff: {
    group: "review",
    summary: "compare a stack's rendered manifests with those of a Git revision",
    options: [...stack, "base", "base-dir", "head-dir", "out", "exit-code", "allow-empty-volumes"],
    load: async () => (await import("./commands/diff.ts")).diff,
  },
  bundle: {
    group: "review",
    summary: "bundle a stack with its images for an air-gapped site",
    options: [...cluster, "out"],
    load: async () => (await import("./commands/bundle.ts")).bundle,
  },
  "build-image": {
    group: "review",
    summary: "build an image with BuildKit; only Pulumi runs this",
    options: [],
    load: async () => (await import("./commands/build-image.ts")).buildImage,
  },
  supervise: {
    group: "review",
    summary: "check and end a plain pulumi up; only Pulumi runs this",
    options: [],
    load: async () => (await import("./commands/supervise.ts")).superviseCommand,
  },
  "supply-chain": {
    group: "review",
    summary: "attach and verify SBOMs and signatures of your images",
    ...verbs([], { attach: [...stack, "key"], verify: [...stack, "images-from"], keygen: ["key"] }),
    load: async () => (await import("./commands/supply-chain.ts")).supplyChain,
  },
  plan: {
    group: "clusters",
    summary: "show the plan of a stack's control plane",
    options: [...stack, "json", "markdown", "offline", "base", "dead", "bundle"],
    load: async () => (await import("./commands/plan.ts")).plan,
  },
  "control-plane": {
    group: "clusters",
    summary:
      "remove, restart or replace hosts, change the endpoint, renew certificates, upgrade Kubernetes or recover etcd",
    words: ["resize", "restart [HOST…]", "endpoint", "renew", "replace HOST", "recover", "upgrade VERSION"],
    options: [
      ...stack,
      "engine",
      "timeout",
      "show",
      "markdown",
      "from",
      "key",
      "dead",
      "volumes",
      "allow-empty-volumes",
      "needed",
      "run",
      "member",
      "existing",
      "yes",
    ],
    load: async () => (await import("./commands/control-plane.ts")).controlPlane,
  },
  job: {
    group: "operations",
    summary: "list jobs or run one now",
    ...verbs([...cluster, "timeout"], { list: ["json"], "run NAME": [] }),
    load: async () => (await import("./commands/job.ts")).job,
  },
  alert: {
    group: "operations",
    summary: "send a test notification to a receiver of alerts",
    ...verbs([...cluster, "timeout"], { "test RECEIVER": [] }),
    load: async () => (await import("./commands/alert.ts")).alert,
  },
  backup: {
    group: "operations",
    summary: "list, run, check and restore backups of volumes and etcd",
    ...verbs([...cluster, "timeout"], {
      "list etcd": ["json"],
      "list [SERVICE/VOLUME]": ["from", "json"],
      "run etcd": [],
      "run SERVICE/VOLUME|all": ["replace"],
      "drill etcd": ["from", "key"],
      "drill SERVICE/VOLUME|all": [],
      "check [SERVICE/VOLUME]": [],
      "restore SERVICE/VOLUME|all": ["snapshot", "from", "into", "overwrite", "with-secrets", "yes"],
      "fetch etcd [ARCHIVE]": ["to"],
      "open ARCHIVE": ["key", "to"],
      "keygen FILE": [],
    }),
    load: async () => (await import("./commands/backup.ts")).backup,
  },
  pull: {
    group: "review",
    summary: "pin a stack's third-party images to the latest digests of their tags",
    options: stack,
    load: async () => (await import("./images/pull.ts")).pull,
  },
  fill: {
    group: "operations",
    summary: "copy existing files into a volume, such as those of a Compose app",
    words: ["SERVICE/VOLUME DIRECTORY", "SERVICE/VOLUME docker:VOLUME", "SERVICE/VOLUME -"],
    options: [...cluster, "timeout", "overwrite", "yes"],
    load: async () => (await import("./commands/fill.ts")).fill,
  },
  secret: {
    group: "operations",
    summary: "set, remove and list secrets, and rotate generated ones",
    ...verbs([...cluster, "timeout"], {
      list: ["json"],
      "set [NAME]": ["env-file", "stage", "engine", "verbose"],
      "unset NAME": ["yes"],
      "rotate NAME": ["secret-only"],
    }),
    load: async () => (await import("./commands/secret.ts")).secret,
  },
  ui: {
    group: "operations",
    summary: "print a login token for Headlamp, or the password of Grafana",
    ...verbs(cluster, { token: ["duration"], password: [] }),
    load: async () => (await import("./commands/ui.ts")).ui,
  },
  completion: {
    group: "operations",
    summary: "print a script for your shell that completes commands, options and stacks",
    words: ["bash", "zsh"],
    options: [],
    load: async () => (await import("./commands/completion.ts")).completion,
  },
  local: {
    group: "clusters",
    summary: "manage the local cluster's hosts on this machine",
    ...verbs(["stack"], { start: [], stop: [], status: ["json"], remove: [], reset: [] }),
    load: async () => (await import("./commands/local.ts")).main,
  },
};
