import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ConnectablePods } from "../../src/plan/connections/index.ts";
import { secretHash } from "../../src/plan/util/index.ts";
import { migrationAnnotation, oneOffJobName } from "../../src/plan/jobs/index.ts";
import { type JobArgs, jobSpec, createJobParts, podsOf } from "./job-template.ts";
import { namedCall } from "./named-call.ts";

/** The highest deadline that a job can have. Pulumi's provider would stop waiting for a migration after ten minutes. */
const longest = "168h";

/**
 * A job that runs once for each version of its content: image, command or call, environment with secrets, resources,
 * `pod` and `container`. If any of these changes, the job runs again and the previous Job is deleted; its backoff limit
 * and TTL are updated in place, and without `keepsStoppedPods` its deadline. Generated secrets count by name only: a new value
 * does not start a new run.
 */
export class OneOffJob extends pulumi.ComponentResource {
  /** The Job of this run. Its name ends with a hash of its content, so each run has its own Job. */
  readonly job: k8s.batch.v1.Job;
  /** Its pods, for `Connections`. */
  readonly pods: ConnectablePods;

  constructor(name: string, args: JobArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:jobs:OneOffJob", name, {}, opts);
    const parts = createJobParts(name, args, this);
    this.pods = podsOf(parts, args);
    // These fields of a Job are immutable: changes that are not part of the name's hash only apply to the next run.
    const ignoreChanges = ["spec.template", "spec.podFailurePolicy"];
    // The Job's deadline must fit that of its pods.
    if (args.keepsStoppedPods === true) ignoreChanges.push("spec.activeDeadlineSeconds");
    const isMigration = args.annotations?.[migrationAnnotation] !== undefined;
    this.job = new k8s.batch.v1.Job(
      `${name}-job`,
      {
        metadata: { name: nameOf(parts.name, args), namespace: args.namespace, labels: parts.labels },
        spec: jobSpec(args, parts),
      },
      { parent: this, ignoreChanges, ...(isMigration && { customTimeouts: { create: longest, update: longest } }) },
    );
    this.registerOutputs({});
  }
}

function nameOf(name: string, args: JobArgs): pulumi.Output<string> {
  const { command, call, pod, container, secrets = {} } = args;
  const resources = args.namedResources ?? args.resources;
  // The hash includes secrets, so it must be expensive to guess: a name cannot be secret itself.
  const env = pulumi
    .output({
      ...args.env,
      ...within("secrets", secrets.env),
      ...within("generated", secrets.generated),
      ...within("fields", { ...(pod && { pod: textOf(pod) }), ...(container && { container: textOf(container) }) }),
      ...within("config", args.config),
      ...within("files", secrets.files),
    })
    .apply((strings) => (Object.keys(strings).length > 0 ? secretHash(strings, name) : ""));
  return pulumi.unsecret(
    pulumi
      .output({ image: args.image, env, ...given(args), command, resources })
      .apply(({ command: argv, resources: limits, ...known }) =>
        oneOffJobName(name, { ...known, command: argv, ...namedCall(call), resources: limits }),
      ),
  );
}

const textOf = (fields: object) => pulumi.output(fields).apply((known) => JSON.stringify(known));

type Strings = Readonly<Record<string, pulumi.Input<string>>>;

/** Uses keys that no variable can have, so that the hash changes if a string moves from one place to another. */
function within(prefix: string, strings: Strings = {}): Strings {
  return Object.fromEntries(Object.entries(strings).map(([variable, text]) => [`${prefix}/${variable}`, text]));
}

/** Other settings, only if they are set: defaults must not change the names of existing jobs. */
function given(args: JobArgs): Partial<JobArgs> {
  const { args: argv, envValueFrom, envFrom, volumes, mounts, writable, tmp, user } = args;
  const { parallelism, completions, completionMode } = args;
  const process = { args: argv, envValueFrom, envFrom, volumes, mounts, writable, tmp, user };
  const all = { ...process, parallelism, completions, completionMode };
  const isEmpty = (value: unknown) =>
    value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
  return Object.fromEntries(Object.entries(all).filter(([, value]) => !isEmpty(value)));
}
