import type { OptionName, OptionText } from "./options/option-table.ts";

type Handler = (argv: string[]) => Promise<number>;

/** The headings of `help --all`, in order. `--help` has only the first. */
export const groups = {
  everyday: "Every day",
  operations: "Operations",
  review: "Review and delivery",
  clusters: "Your own clusters",
  maintainers: "Working on quorum, with npm run",
} as const;

/** A command or a subcommand. Its parsing, help, completion and reference all come from this declaration. */
export interface Declaration {
  readonly summary: string;
  /** The positional arguments: `NAME` is required, `[NAME]` is optional, `NAME…` is a list, and `a|b` is one of these words. @default none */
  readonly arguments?: readonly string[];
  /** A command's options also apply to each of its subcommands. */
  readonly options: readonly OptionName[];
  /** The options that mean something else here than in the table of options. */
  readonly meanings?: Readonly<Partial<Record<OptionName, Partial<OptionText>>>>;
  /**
   * What earlier releases accepted without using it, and so gets a warning instead of an error; `arguments` are surplus positional ones.
   * Never list what would delete data or misplace a key if it were ignored. A subcommand's list replaces its command's.
   */
  readonly ignores?: readonly (OptionName | "arguments")[];
  /** The advice for `--dry-run`. @default `--show`, if the command has it */
  readonly dryRun?: string;
}

export interface Command extends Declaration {
  /** Undefined for a command that only programs run, which no help lists. */
  readonly group: keyof typeof groups | undefined;
  /** What other tools call the command. These words are not run, but get a suggestion. */
  readonly suggestFor?: readonly string[];
  /** A name can have two words, such as `run etcd`; the longest name that matches is used. */
  readonly subcommands?: Readonly<Record<string, Declaration>>;
  readonly load: () => Promise<Handler>;
}

const stack = ["stack", "config-file"] as const satisfies readonly OptionName[];
const cluster = [...stack, "context"] as const satisfies readonly OptionName[];
/** The options of a change that do not select a stack or its cluster, and so can apply to several stacks. */
const anyChange = ["engine", "timeout", "existing", "yes", "verbose"] as const satisfies readonly OptionName[];
/** The options of a command that deploys the checkout, whatever the stack runs. */
const overRunning = ["allow-older", "build"] as const satisfies readonly OptionName[];
const change = [...cluster, ...anyChange] as const satisfies readonly OptionName[];
const inCluster = [...cluster, "timeout"] as const satisfies readonly OptionName[];
const newStack = [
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
  "plain",
] as const;
/** The options that every subcommand of `backup` once accepted, except for those that can be taken for a destination. */
const backupOptions = [...inCluster, "from", "snapshot", "overwrite", "with-secrets", "replace", "yes"] as const;

const usePreview = "did you mean npx quorum preview?";
const omitYes = "without --yes, the command only shows its steps";
const runSteps = { help: "run it, instead of only showing the steps" };
const otherBackups = { value: "STACK", help: "read the backups of this stack, or of STACK/SERVICE/VOLUME" };

export const commands: Readonly<Record<string, Command>> = {
  start: {
    group: "clusters",
    summary: "create the stack's local cluster, if it has one, and deploy",
    options: [...change, "registry", "allow-empty-volumes", "set-secrets", "skip-backup", ...overRunning, "compile"],
    dryRun: usePreview,
    load: async () => (await import("./commands/start.ts")).start,
  },
  init: {
    group: "everyday",
    summary: "create a project and a stack from a Compose file or Dockerfile",
    arguments: ["[STACK]"],
    options: [...newStack, "github"],
    meanings: { context: { help: "the kubeconfig context of the stack (default: the current one)" } },
    load: async () => (await import("./commands/init.ts")).init,
  },
  new: {
    group: "operations",
    summary: "create a stack file, from another stack, a Compose file, manifests or scratch",
    arguments: ["STACK"],
    options: newStack,
    meanings: {
      context: { help: "the kubeconfig context of the stack (default: the current one, unless it extends a stack)" },
      from: {
        help: "a stack to extend, such as dev; or a Compose file or a Dockerfile (repeat it for several), manifests, a kustomization, a chart, or a directory with one of them",
      },
    },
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
      "skip-backup",
      ...overRunning,
      "rebuild",
      "target",
      "json",
      "images-from",
    ],
    meanings: { json: { help: "print the result as JSON, and all messages to standard error" } },
    suggestFor: ["deploy", "apply", "install", "update", "upgrade"],
    dryRun: usePreview,
    load: async () => (await import("./commands/up.ts")).up,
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
    suggestFor: ["dry-run", "--dry-run"],
    dryRun: "remove it, as preview changes nothing",
    load: async () => (await import("./commands/preview.ts")).preview,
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
    dryRun: usePreview,
    load: async () => (await import("./commands/dev.ts")).dev,
  },
  status: {
    group: "everyday",
    summary: "show what runs, and what is wrong with it",
    arguments: ["[SERVICE…]"],
    options: [...cluster, "watch", "json"],
    suggestFor: ["ps", "get"],
    load: async () => (await import("./commands/status.ts")).status,
  },
  logs: {
    group: "everyday",
    summary: "print the logs of services and jobs",
    arguments: ["[SERVICE…]"],
    options: [...cluster, "follow", "since", "tail", "json"],
    load: async () => (await import("./commands/logs.ts")).logs,
  },
  exec: {
    group: "everyday",
    summary: "run a command or a shell in a running pod of a service",
    arguments: ["SERVICE", "[-- COMMAND…]"],
    options: [...cluster],
    suggestFor: ["shell"],
    load: async () => (await import("./commands/exec.ts")).exec,
  },
  run: {
    group: "everyday",
    summary: "run a command or a shell in a new pod of a service",
    arguments: ["SERVICE", "[-- COMMAND…]"],
    options: [...cluster, "timeout"],
    load: async () => (await import("./commands/run.ts")).run,
  },
  restart: {
    group: "everyday",
    summary: "replace the pods of services, one at a time",
    arguments: ["SERVICE…"],
    options: [...cluster, "timeout"],
    load: async () => (await import("./commands/restart.ts")).restart,
  },
  scale: {
    group: "everyday",
    summary: "stop or resize a service, until reset undoes that",
    arguments: ["SERVICE", "NUMBER|reset"],
    options: inCluster,
    suggestFor: ["stop", "pause"],
    load: async () => (await import("./commands/containment.ts")).scale,
  },
  maintenance: {
    group: "operations",
    summary: "answer visitors with a page and the status 503, or end that",
    options: cluster,
    subcommands: {
      on: { summary: "show visitors the maintenance page", arguments: ["[SERVICE…]"], options: ["message"] },
      off: { summary: "show visitors the app again", arguments: ["[SERVICE…]"], options: [] },
    },
    load: async () => (await import("./commands/containment.ts")).maintenance,
  },
  open: {
    group: "everyday",
    summary: "forward a local port to a service or a dashboard",
    arguments: ["[NAME]"],
    options: [...cluster, "port"],
    suggestFor: ["port-forward"],
    load: async () => (await import("./commands/open.ts")).open,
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
    arguments: ["[NUMBER]"],
    options: [...change, "allow-empty-volumes"],
    suggestFor: ["undo", "revert"],
    dryRun: "npx quorum history lists the releases and their changes",
    load: async () => (await import("./commands/rollback.ts")).rollback,
  },
  backup: {
    group: "everyday",
    summary: "list, run, check and restore backups of volumes and etcd",
    options: [],
    ignores: [...backupOptions, "into", "key", "to"],
    meanings: { timeout: { help: "how long to wait for each Job (default: until it has made no progress for 300)" } },
    subcommands: {
      list: {
        summary: "list the backups, or the snapshots of one volume",
        arguments: ["[SERVICE/VOLUME]"],
        options: [...inCluster, "from", "json"],
        meanings: { from: otherBackups },
      },
      run: { summary: "back up a volume now", arguments: ["SERVICE/VOLUME|all"], options: [...inCluster, "replace"] },
      check: { summary: "check the repositories for damage", arguments: ["[SERVICE/VOLUME]"], options: inCluster },
      drill: { summary: "test a restore into a scratch volume", arguments: ["SERVICE/VOLUME|all"], options: inCluster },
      restore: {
        summary: "restore a volume from a snapshot",
        arguments: ["SERVICE/VOLUME|all"],
        options: [...inCluster, "snapshot", "from", "into", "overwrite", "with-secrets", "yes"],
        meanings: { from: otherBackups, yes: runSteps },
        ignores: ["key"],
        dryRun: omitYes,
      },
      fetch: {
        summary: "download the dump of a database from a snapshot",
        arguments: ["SERVICE/VOLUME"],
        options: [...inCluster, "snapshot", "from", "to"],
        meanings: {
          from: otherBackups,
          to: { value: "FILE|DIR", help: "a new file, or an existing directory (default: the current one)" },
          timeout: { help: "how long the download may take (default: until it has made no progress for 300)" },
        },
        ignores: [],
      },
      "list etcd": { summary: "list etcd's archives", options: [...inCluster, "json"] },
      "run etcd": { summary: "back up etcd now", options: inCluster },
      "drill etcd": {
        summary: "test a restore of etcd",
        options: [...inCluster, "from", "key"],
        meanings: { from: { value: "FILE", help: "the archive to test on this machine" } },
      },
      "fetch etcd": {
        summary: "download an archive of etcd, by default the latest",
        arguments: ["[ARCHIVE]"],
        options: [...inCluster, "to"],
      },
      open: { summary: "decrypt and unpack an archive of etcd", arguments: ["ARCHIVE"], options: ["key", "to"] },
      keygen: {
        summary: "create a key pair for etcd's archives",
        arguments: ["FILE"],
        options: [],
        ignores: backupOptions,
      },
    },
    load: async () => (await import("./commands/backup.ts")).backup,
  },
  down: {
    group: "everyday",
    summary: "delete the resources of a stack",
    options: [...change, "delete-data"],
    suggestFor: ["destroy", "delete", "remove", "uninstall"],
    load: async () => (await import("./commands/down.ts")).down,
  },
  output: {
    group: "operations",
    summary: "print the outputs of a stack, or one of them, such as urls.web",
    arguments: ["[NAME]"],
    options: [...cluster, "engine", "json", "show-secrets", "markdown"],
    load: async () => (await import("./commands/output.ts")).output,
  },
  review: {
    group: "review",
    summary: "print the rendered diff and the policy's findings of stacks, for a pull request",
    arguments: ["[STACK…]"],
    options: ["base", "out", "head-dir", "allow-empty-volumes"],
    meanings: {
      out: { value: "DIR", help: "a directory for the Markdown of each stack, and for what --head-dir reads" },
      "head-dir": { help: "the --out of a fork's run, which is read as data" },
    },
    load: async () => (await import("./ci/review.ts")).review,
  },
  deliver: {
    group: "review",
    summary: "deploy stacks in order with the images of the first, and stop at one that fails",
    arguments: ["STACK…"],
    options: ["images-from", "out", ...anyChange, "allow-empty-volumes", "set-secrets", "skip-backup", ...overRunning],
    meanings: { out: { help: "a FILE.json for the images, which --images-from of a later job reads" } },
    dryRun: usePreview,
    load: async () => (await import("./ci/deliver.ts")).deliver,
  },
  drift: {
    group: "review",
    summary: "check that the clusters of stacks still have what was last deployed",
    arguments: ["STACK…"],
    options: ["engine"],
    load: async () => (await import("./ci/drift.ts")).drift,
  },
  credentials: {
    group: "review",
    summary: "give a person or CI a role in a stack, list the accounts, or revoke one",
    options: cluster,
    subcommands: {
      create: {
        summary: "write a kubeconfig for a person or CI, or give groups a role",
        arguments: ["NAME|deploy|preview"],
        options: ["out", "role", "group"],
      },
      list: { summary: "list the accounts and their roles", options: ["json"] },
      revoke: {
        summary: "end the access of an account, or replace the token in Pulumi's state",
        arguments: ["NAME|deploy|preview|pulumi"],
        options: [],
      },
    },
    load: async () => (await import("./ci/credentials.ts")).credentials,
  },
  github: {
    group: "review",
    summary: "in GitHub Actions: comment on the pull request, or check that environments have reviewers",
    options: [],
    subcommands: {
      comment: {
        summary: "post a file, or those of a directory, on the pull request",
        arguments: ["PATH"],
        options: [],
      },
      reviewed: { summary: "print the stacks whose previews need a reviewer", arguments: ["STACK…"], options: [] },
      approved: { summary: "print whether a person has approved this job", arguments: ["ENVIRONMENT"], options: [] },
    },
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
    options: [...cluster, "older-than", "json"],
    subcommands: {
      list: { summary: "list the stacks of pull requests", options: [], ignores: ["engine", "yes"] },
      prune: {
        summary: "delete the stacks that --older-than selects",
        options: ["engine", "yes"],
        dryRun: "did you mean npx quorum ephemeral list?",
      },
    },
    load: async () => (await import("./commands/ephemeral.ts")).ephemeral,
  },
  render: {
    group: "review",
    summary: "render manifests: for review, or with --for for Argo CD, Flux or kubectl",
    options: [...cluster, "out", "for", "push", "check"],
    meanings: {
      out: { value: "DIR", help: "the output directory" },
      check: { help: "with --for: write nothing, and exit with code 1 if a file is outdated" },
    },
    load: async () => (await import("./commands/render.ts")).render,
  },
  handover: {
    group: "review",
    summary: "transfer a running stack to Argo CD, Flux or kubectl, or back to up",
    arguments: ["argocd|flux|kubectl|quorum"],
    options: [...cluster, "engine", "existing", "show", "yes"],
    meanings: { show: { help: "only list what would change" }, yes: { help: "do not prompt" } },
    load: async () => (await import("./commands/handover.ts")).handover,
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
    meanings: { out: { help: "the output file (default: the terminal)" } },
    load: async () => (await import("./commands/diff.ts")).diff,
  },
  bundle: {
    group: "review",
    summary: "bundle a stack with its images for an air-gapped site",
    options: [...cluster, "out"],
    meanings: { out: { help: "the output file, such as dev.tar" } },
    load: async () => (await import("./commands/bundle.ts")).bundle,
  },
  "build-image": {
    group: undefined,
    summary: "build an image with BuildKit; only Pulumi runs this",
    options: [],
    load: async () => (await import("./commands/build-image.ts")).buildImage,
  },
  "ssh-login": {
    group: undefined,
    summary: "get a certificate over SSH; only kubectl runs this",
    options: ["stack", "config-file"],
    load: async () => (await import("./commands/ssh-login.ts")).sshLogin,
  },
  supervise: {
    group: undefined,
    summary: "check and end a plain pulumi up; only Pulumi runs this",
    options: [],
    load: async () => (await import("./commands/supervise.ts")).superviseCommand,
  },
  "supply-chain": {
    group: "review",
    summary: "scan your images, and attach and verify their SBOMs and signatures",
    options: [],
    subcommands: {
      scan: {
        summary: "list the fixable vulnerabilities in the images that the stack runs",
        options: [...stack, "context", "fail-on"],
      },
      attach: {
        summary: "attach SBOMs to the stack's images, and sign them",
        options: [...stack, "key"],
        meanings: { key: { help: "the private key to sign with" } },
      },
      verify: { summary: "verify the SBOMs and signatures of the stack's images", options: [...stack, "images-from"] },
      keygen: {
        summary: "create a key pair for signatures",
        options: ["key"],
        meanings: { key: { help: "the output file for the private key" } },
      },
    },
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
    options: [...stack, "engine", "timeout", "show", "markdown", "verbose"],
    meanings: {
      yes: { help: "confirm a lost failure tolerance, deleted claims and permanent data loss without a prompt" },
    },
    subcommands: {
      resize: {
        summary: "add, remove and move hosts to match the stack file",
        options: ["dead", "volumes", "allow-empty-volumes", "existing", "yes"],
      },
      restart: { summary: "restart hosts, one at a time", arguments: ["[HOST…]"], options: ["needed", "run"] },
      "free-disk": {
        summary: "make room on a full disk, so that pods start again",
        arguments: ["[HOST]"],
        options: ["delete", "yes"],
        meanings: {
          show: { help: "only list the largest volumes and files" },
          yes: { help: "confirm --delete without a prompt" },
        },
      },
      endpoint: { summary: "move the API to the stack file's endpoint", options: ["existing", "yes"] },
      renew: { summary: "renew the control plane's certificates", options: ["existing", "yes"] },
      replace: {
        summary: "replace a host with a new machine",
        arguments: ["HOST"],
        options: ["allow-empty-volumes", "existing", "yes"],
      },
      recover: {
        summary: "restore etcd's lost quorum, or repair one member",
        options: ["from", "key", "dead", "member", "allow-empty-volumes", "existing", "yes"],
        meanings: { from: { value: "survivor|FILE", help: "a surviving member, or an etcd snapshot or archive" } },
      },
      upgrade: {
        summary: "upgrade Kubernetes, containerd and runc",
        arguments: ["VERSION"],
        options: ["existing", "yes"],
      },
    },
    load: async () => (await import("./commands/control-plane.ts")).controlPlane,
  },
  job: {
    group: "operations",
    summary: "list jobs, run or cancel one, or suspend its schedule",
    options: cluster,
    subcommands: {
      list: { summary: "list the jobs and their runs", options: ["json"], ignores: ["timeout"] },
      run: {
        summary: "run a job now",
        arguments: ["NAME"],
        options: ["timeout"],
        meanings: { timeout: { help: "how long to wait for the run (default: the job's deadline)" } },
      },
      cancel: { summary: "end the current run of a job", arguments: ["NAME"], options: ["timeout"] },
      suspend: { summary: "stop the schedule of a job, until it is resumed", arguments: ["NAME"], options: [] },
      resume: { summary: "undo job suspend", arguments: ["NAME"], options: [] },
    },
    load: async () => (await import("./commands/job.ts")).job,
  },
  alert: {
    group: "operations",
    summary: "send a test notification to a receiver of alerts",
    options: cluster,
    subcommands: {
      test: {
        summary: "send a test notification to a receiver",
        arguments: ["RECEIVER"],
        options: ["timeout"],
        meanings: { timeout: { help: "how long to wait for the receiver (default: 120)" } },
      },
    },
    load: async () => (await import("./commands/alert.ts")).alert,
  },
  pull: {
    group: "review",
    summary: "pin a stack's third-party images to the latest digests of their tags",
    options: stack,
    load: async () => (await import("./commands/pull.ts")).pull,
  },
  fill: {
    group: "operations",
    summary:
      "copy existing files into a volume, or load a dump into its database; - reads a tar archive or a dump from standard input",
    arguments: ["SERVICE/VOLUME", "DIRECTORY|docker:VOLUME|DUMP|-"],
    options: [...inCluster, "into", "overwrite", "yes"],
    meanings: {
      yes: runSteps,
      into: { value: "DATABASE", help: "the database that gets a dump (default: that of the service's variables)" },
      overwrite: { help: "replace the files that the volume has, or the database of a dump" },
    },
    dryRun: omitYes,
    load: async () => (await import("./commands/fill.ts")).fill,
  },
  secret: {
    group: "everyday",
    summary: "set, remove and list secrets, and rotate generated ones",
    options: inCluster,
    subcommands: {
      list: { summary: "list the secrets, without their values", options: ["json"], ignores: ["secret-only"] },
      set: {
        summary: "set a secret from a prompt, standard input or --env-file",
        arguments: ["[NAME]"],
        options: ["env-file", "stage", "secret-only", "engine", "verbose"],
        meanings: { "env-file": { help: "a file with the names and values of several secrets" } },
      },
      unset: { summary: "remove a secret", arguments: ["NAME"], options: ["yes"] },
      rotate: { summary: "give a generated Secret new values", arguments: ["NAME"], options: ["secret-only"] },
    },
    load: async () => (await import("./commands/secret.ts")).secret,
  },
  ui: {
    group: "operations",
    summary: "print a login token for Headlamp, or the password of Grafana",
    options: cluster,
    subcommands: {
      token: { summary: "print a login token for Headlamp", options: ["duration"] },
      password: { summary: "print the password of Grafana", options: [], ignores: ["duration"] },
    },
    load: async () => (await import("./commands/ui.ts")).ui,
  },
  completion: {
    group: "operations",
    summary: "print a script for your shell that completes commands, options and stacks",
    arguments: ["bash|zsh"],
    options: [],
    load: async () => (await import("./commands/completion.ts")).completion,
  },
  local: {
    group: "clusters",
    summary: "manage the local cluster's hosts on this machine",
    options: [],
    subcommands: {
      start: {
        summary: "start a stack's hosts, without deploying it",
        options: ["stack"],
        ignores: ["json", "arguments"],
      },
      stop: { summary: "stop all hosts, and keep their disks", options: [], ignores: ["stack", "json", "arguments"] },
      status: { summary: "list all hosts and daemons", options: ["json"], ignores: ["stack", "arguments"] },
      remove: { summary: "delete a stack's hosts and disks", options: ["stack"], ignores: ["json"] },
      reset: {
        summary: "delete this project's hosts, networks, disks and daemons",
        options: ["stack"],
        ignores: ["json"],
      },
    },
    load: async () => (await import("./commands/local.ts")).main,
  },
};
