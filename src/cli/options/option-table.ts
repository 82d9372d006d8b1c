/** What an option means; a command can declare its own meaning. */
export interface OptionText {
  /** The placeholder for its value. With FILE, DIR or PATH, the value is a path relative to the user's working directory. */
  readonly value?: string;
  readonly help: string;
}

/** An option of the command line. */
export interface OptionSpec extends OptionText {
  readonly type: "string" | "boolean";
  readonly short?: string;
  /** Whether it may be given several times. */
  readonly multiple?: boolean;
}

/** The options of all commands, except for vitest's, which `test` passes on. */
export const optionTable = {
  stack: {
    type: "string",
    short: "s",
    value: "NAME",
    help: "the stack, with the file Pulumi.NAME.yaml (default: PULUMI_STACK, else the only one, else dev)",
  },
  "config-file": { type: "string", value: "FILE", help: "the stack file, if it has another name" },
  context: {
    type: "string",
    value: "NAME",
    help: "the kubeconfig context to use, instead of the cluster in the stack file",
  },
  engine: {
    type: "string",
    value: "direct|cli",
    help: "quorum's direct engine or the Pulumi CLI (default: the stack's; for a new one, the CLI if you are logged in)",
  },
  timeout: {
    type: "string",
    value: "SECONDS",
    help: "timeout for resources to become ready or to be deleted (default: 300, or more for slow starts and trials, and none while a migration runs or an image is pulled)",
  },
  compile: {
    type: "boolean",
    help: "compile quorum's Kubernetes version for local hosts, instead of using an older one from conda-forge",
  },
  existing: {
    type: "string",
    value: "mine|leave",
    help: "for objects of this stack without an owner: adopt them, or leave them unchanged",
  },
  out: { type: "string", value: "FILE", help: "the output file" },
  role: {
    type: "string",
    value: "viewer|developer|operator|deploy|preview",
    help: "the role of the account (default for deploy and preview: their name)",
  },
  group: {
    type: "string",
    multiple: true,
    value: "NAME",
    help: "give the role to this group of the identity provider, instead of a token; repeat it for several",
  },
  for: {
    type: "string",
    value: "argocd|flux|kubectl",
    help: "write manifests that this tool can apply (default with --push and --check: quorum:delivery.tool)",
  },
  push: { type: "boolean", help: "with --for: first build and push the images that the registry does not have" },
  json: { type: "boolean", short: "j", help: "print JSON" },
  "show-secrets": { type: "boolean", help: "print secret outputs instead of [secret]" },
  watch: { type: "boolean", short: "w", help: "keep showing it, with blocked connections, until Ctrl-C" },
  follow: { type: "boolean", short: "f", help: "keep printing new lines, also of new pods, until Ctrl-C" },
  since: {
    type: "string",
    value: "TIME",
    help: "only the lines of this last time, such as 10m or 2h; with a log store, also those of deleted pods",
  },
  tail: { type: "string", value: "NUMBER|all", help: "lines of each container (default: 100; all with --since)" },
  port: {
    type: "string",
    value: "NUMBER",
    help: "the local port (default: the same as in the cluster, if it is free)",
  },
  verbose: { type: "boolean", short: "v", help: "list each object and step, instead of services, jobs and images" },
  markdown: { type: "boolean", help: "print Markdown, for a pull request" },
  message: { type: "string", value: "TEXT", help: "what the page says below its heading" },
  show: { type: "boolean", help: "only show the steps" },
  bundle: {
    type: "string",
    value: "DIR",
    help: "write the host steps to this directory, for hosts without SSH access",
  },
  offline: { type: "boolean", help: "do not compare the plan with the running cluster" },
  base: { type: "string", value: "REVISION", help: "the Git revision to compare with, such as origin/main" },
  "base-dir": { type: "string", value: "DIR", help: "an existing render of that revision" },
  "head-dir": { type: "string", value: "DIR", help: "an existing render to compare with it" },
  "exit-code": { type: "boolean", help: "exit with code 2 if there are differences" },
  dead: { type: "string", value: "HOST,…", help: "lost hosts, separated by commas" },
  delete: { type: "string", value: "FILE", help: "a file on the host to delete first, by its absolute path" },
  needed: { type: "boolean", help: "only hosts whose updates require it" },
  run: {
    type: "string",
    value: "FILE",
    help: "a script to run as root on each host before, such as one that installs updates",
  },
  volumes: {
    type: "string",
    value: "refuse|abandon",
    help: "for volumes on the disks of hosts that leave, refuse, or delete their claims (default: refuse)",
  },
  from: {
    type: "string",
    multiple: true,
    value: "PATH",
    help: "a Compose file or a Dockerfile (repeat it for several), manifests, a kustomization, a chart, or a directory with one of them",
  },
  key: { type: "string", value: "FILE", help: "the private key to decrypt the archive" },
  member: { type: "string", value: "HOST", help: "repair only the etcd member of this host" },
  duration: { type: "string", value: "TIME", help: "lifetime of the token, such as 30m (default: 1h)" },
  host: {
    type: "string",
    multiple: true,
    value: "USER@HOST",
    help: "a server for the stack, new or shared with another stack, with :PORT if needed, or an SSH alias; repeat it for several",
  },
  domain: {
    type: "string",
    multiple: true,
    value: "[SERVICE=]NAME",
    help: "with --host or --from STACK, a name at which the app answers over HTTPS; repeat it for several",
  },
  registry: { type: "string", value: "HOST", help: "the registry for built images, such as localhost:5001" },
  local: { type: "boolean", help: "for a new cluster on this machine, which start creates" },
  "images-from": {
    type: "string",
    value: "STACK",
    help: "build nothing, and use the images that another stack runs; or those of a FILE.json from output --json",
  },
  "allow-older": { type: "boolean", help: "deploy a checkout that does not have the commit that the stack runs" },
  build: { type: "boolean", help: "build the working directory, although the stack runs promoted images" },
  rebuild: {
    type: "string",
    multiple: true,
    value: "IMAGE",
    help: "build this image again, on a fresh base and without the cache; can be repeated",
  },
  "fail-on": {
    type: "string",
    value: "SEVERITY",
    help: "exit with 2 if a fixable finding has at least this severity: negligible, low, medium, high or critical",
  },
  "older-than": {
    type: "string",
    value: "AGE",
    help: "only stacks whose last change is that long ago, such as 12h or 7d",
  },
  github: { type: "boolean", help: "also write workflows for GitHub Actions" },
  "expect-no-changes": { type: "boolean", help: "fail if the cluster differs from the stack" },
  "env-file": {
    type: "string",
    multiple: true,
    value: "FILE",
    help: "variables for the Compose file (default: .env), a Dockerfile, or a stack that extends another",
  },
  plain: {
    type: "string",
    multiple: true,
    value: "NAME,…",
    help: "variables that are no secrets, so that their values go to the stack file (default: a terminal asks; else only well-known settings)",
  },
  profile: {
    type: "string",
    multiple: true,
    value: "NAME,…",
    help: "profiles of the Compose file to include (default: COMPOSE_PROFILES)",
  },
  service: {
    type: "string",
    multiple: true,
    value: "NAME,…",
    help: "services of the Compose file to deploy (default: a terminal asks; else those that Compose would start)",
  },
  "build-stage": {
    type: "string",
    multiple: true,
    value: "[SERVICE=]STAGE",
    help: "stage of the Dockerfiles to build, or of one service's (default: a terminal asks; else the Compose file's target)",
  },
  snapshot: { type: "string", value: "ID", help: "the snapshot, or before-release-NUMBER (default: the latest)" },
  into: { type: "string", value: "CLAIM", help: "a different PersistentVolumeClaim as the target" },
  "with-secrets": {
    type: "boolean",
    help: "also restore secrets that were changed or rotated since, or that are another stack's",
  },
  replace: { type: "boolean", help: "back up a new volume, although its repository has backups of an earlier one" },
  "set-secrets": {
    type: "boolean",
    help: "replace the stack's secrets with the values of this machine's variables and secrets file",
  },
  stage: { type: "boolean", help: "only store the value, which the next up deploys" },
  "secret-only": { type: "boolean", help: "change the Secret, although a server keeps the old value in its data" },
  overwrite: { type: "boolean", help: "replace the files that the volume has" },
  yes: { type: "boolean", short: "y", help: "confirm permanent data loss without a prompt" },
  "delete-data": { type: "boolean", help: "also delete the volumes and secrets that are otherwise kept; backups stay" },
  "allow-empty-volumes": {
    type: "boolean",
    help: "allow a change after which a service starts with an empty volume or none instead of its data",
  },
  "skip-backup": { type: "boolean", help: "migrate databases without a dump, and cancel their running dumps" },
  target: {
    type: "string",
    short: "t",
    multiple: true,
    value: "KIND/NAME",
    help: "only this object and its dependencies; can be repeated, * is a wildcard",
  },
  to: { type: "string", value: "DIR", help: "the output directory" },
  list: { type: "boolean", help: "only list the steps" },
  check: { type: "boolean", help: "write nothing, and exit with code 1 if a file is outdated" },
  name: { type: "string", value: "NAME", help: "the name of the package" },
  bucket: { type: "string", value: "URL", help: "with --host: an S3 bucket, to test a backup and its restore" },
  rounds: { type: "string", value: "NUMBER", help: "the number of measurements" },
  megabytes: { type: "string", value: "N", help: "with large-database: the size of the database (default: 5000)" },
  most: { type: "string", value: "10|100|1000", help: "with render and delivery: the maximum number of services" },
  cold: { type: "boolean", help: "with start: from an empty cache" },
  published: { type: "boolean", help: "with start: the same with all published files available" },
} as const satisfies Readonly<Record<string, OptionSpec>>;

export type OptionName = keyof typeof optionTable;
