import { type Command, commands } from "../src/cli/command-table.ts";

/** The commands of those who work on quorum itself. */
export const maintainerCommands = {
  test: {
    group: "maintainers",
    summary:
      "run the unit tests, or another suite; takes vitest's options, and soak also groups, --since REV, --list, --restart, --continue or --remove",
    arguments: ["[unit|integration|cluster|e2e|all|soak]", "[FILE…]"],
    options: [],
    load: async () => (await import("./run-tests.ts")).main,
  },
  bench: {
    group: "maintainers",
    summary: "run the benchmarks",
    arguments: [
      "[render|delivery|cluster|control-plane|host-loss|server|etcd|database|large-database|mesh|monitoring|idle|nodes|start|dev|status|everyday|library|package|import|pulumi]",
    ],
    options: ["rounds", "most", "megabytes", "cold", "published", "base"],
    meanings: {
      base: { help: "for everyday and server: the commit whose package is measured instead of the checkout's" },
    },
    load: async () => (await import("./bench/run-benchmarks.ts")).main,
  },
  check: {
    group: "maintainers",
    summary: "run the pull request checks",
    arguments: ["[versions|STEP…]"],
    options: ["list"],
    load: async () => (await import("./commands/check.ts")).check,
  },
  prove: {
    group: "maintainers",
    summary: "run CI's stories on your own cluster or new server, with the published images and the installed Pulumi",
    options: ["context", "registry", "host", "domain", "bucket", "config-file", "out", "yes"],
    meanings: {
      context: { help: "the kubeconfig context of a cluster, from which the stack is removed again" },
      registry: { help: "with --context: the registry for built images, if the cluster needs one" },
      host: { help: "a new server, which is changed for good" },
      domain: { value: "NAME", help: "with --host: a name that leads to the server, to test its certificate" },
      "config-file": { help: "a stack file with keys to add to those from init, such as a proxy or a mirror" },
      out: { help: "also write the final page to this file" },
      yes: { help: "make the changes without a prompt" },
    },
    load: async () => (await import("./prove/main.ts")).main,
  },
  pins: {
    group: "maintainers",
    summary: "check that every pinned image, chart and download exists; needs the internet",
    options: [],
    load: async () => (await import("./commands/pins.ts")).pins,
  },
  docs: {
    group: "maintainers",
    summary: "regenerate the reference docs and the editor schema",
    options: ["check"],
    load: async () => (await import("./commands/docs.ts")).docs,
  },
  build: {
    group: "maintainers",
    summary: "build the npm package in dist/",
    options: ["name"],
    load: async () => (await import("./commands/build.ts")).build,
  },
  "install-in": {
    group: "maintainers",
    summary: "build the npm package, and install or upgrade it in a directory of your app's repository",
    arguments: ["DIRECTORY"],
    options: [],
    load: async () => (await import("./commands/build.ts")).installIn,
  },
  release: {
    group: "maintainers",
    summary: "raise the version, commit it, and tag and pack the package, with notes from the commits",
    options: ["show", "name"],
    meanings: { show: { help: "only print the version and the notes" } },
    load: async () => (await import("./commands/build.ts")).release,
  },
  screenshots: {
    group: "maintainers",
    summary: "take the README's screenshot of stack dev",
    options: [],
    load: async () => (await import("./commands/screenshots.ts")).screenshots,
  },
  lint: {
    group: "maintainers",
    summary: "check formatting, lint rules and types",
    options: [],
    load: async () => (await import("./commands/lint.ts")).lint,
  },
  format: {
    group: "maintainers",
    summary: "format all files",
    options: [],
    load: async () => (await import("./commands/lint.ts")).format,
  },
} as const satisfies Readonly<Record<string, Command>>;

/** Every `npm run` command of a checkout. */
export const allCommands: Readonly<Record<string, Command>> = { ...commands, ...maintainerCommands };
