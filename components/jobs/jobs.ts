import * as pulumi from "@pulumi/pulumi";
import { type CalledService, callUrl } from "../../src/plan/jobs/index.ts";
import { calledService } from "../../src/plan/calls/index.ts";
import { withImages } from "../../src/plan/objects/index.ts";
import { nameAfter } from "../platform/derive.ts";
import type { ResourceArgs } from "../workload/args.ts";
import { OneOffJob } from "./one-off-job.ts";
import { ScheduledJob, type ScheduledJobArgs } from "./scheduled-job.ts";

/** A job as configured. */
export interface JobSettings extends Pick<
  ScheduledJobArgs,
  | "args"
  | "envValueFrom"
  | "envFrom"
  | "config"
  | "volumes"
  | "mounts"
  | "writable"
  | "tmp"
  | "user"
  | "placement"
  | "access"
  | "serviceAccount"
  | "labels"
  | "annotations"
  | "parallelism"
  | "completions"
  | "completionMode"
  | "concurrencyPolicy"
  | "podSecurity"
  | "searches"
  | "pod"
  | "container"
  | "namedResources"
  | "apartFrom"
> {
  /** Undefined: the job runs once. */
  readonly schedule?: string | undefined;
  /** IANA time zone of the schedule, such as Europe/Berlin. */
  readonly timeZone: string;
  /** Service and path for a GET request, such as `shop/api/nightly`, instead of an image; any response other than 2xx is a failure. */
  readonly call?: string | undefined;
  /** Timeout of each request in seconds. */
  readonly callTimeoutSeconds: number;
  /** Retries after a failed request; the delays between them double from 1 s up to 30 s. */
  readonly callRetries: number;
  /** Whether `callRetries` only counts for requests that did not reach the service. @default false */
  readonly callsOnce?: boolean | undefined;
  /** Name that `JobsArgs.image` resolves to a reference; undefined with `call`. */
  readonly image?: string | undefined;
  /** Replaces the image's entrypoint; not with `call`. Undefined: the image's own. */
  readonly command?: ScheduledJobArgs["command"];
  /** Environment variables without secrets. Everyone who can read the Job can read them. */
  readonly env: Readonly<Record<string, pulumi.Input<string>>>;
  /** Secret environment variables and files: `env` by value, `generated` from existing Secrets, as variable to `<secret>/<key>`. */
  readonly secrets?: {
    readonly env: Readonly<Record<string, pulumi.Input<string>>>;
    readonly files?: Readonly<Record<string, pulumi.Input<string>>>;
    readonly generated: Readonly<Record<string, string>>;
  };
  /** CPU, memory and disk of each of its pods. */
  readonly resources: ResourceArgs;
  /** Whether the schedule is suspended, so that no new runs start; only with a schedule. */
  readonly suspend: boolean;
  /** Seconds that a run can start late before it is skipped; only with a schedule. Kubernetes checks every 10 s. */
  readonly startingDeadlineSeconds: number;
  /** Seconds after which a run is stopped and counts as failed. */
  readonly activeDeadlineSeconds: number;
  /** Retries after failed pods; after the last one the run counts as failed. */
  readonly backoffLimit: number;
  /** Seconds from a run's end until it is deleted, including its logs. Undefined: `history` decides, and a job that runs once is kept. */
  readonly ttlSeconds?: number | undefined;
  /** Number of finished runs that are kept; only with a schedule. */
  readonly history: { readonly successful: number; readonly failed: number };
}

export interface JobsArgs {
  /** Jobs by name. Plain: it decides which resources exist. */
  readonly jobs: Readonly<Record<string, JobSettings>>;
  /** Namespace of the jobs, and of the services that they call. */
  readonly namespace: pulumi.Input<string>;
  /** Namespaces of the jobs that run in another one, by job. @default none */
  readonly elsewhere?: Readonly<Record<string, pulumi.Input<string>>>;
  /** The same namespace as an output that waits for its generated secrets: for jobs that use them. @default namespace */
  readonly withSecrets?: pulumi.Input<string>;
  /** Services that jobs can call, by name. */
  readonly services: Readonly<Record<string, CalledService>>;
  /** The component of each service: a job that calls it is created once it is ready. @default none */
  readonly after?: ReadonlyMap<string, pulumi.Resource>;
  /** Options of a job's component, such as those that make it wait for a migration. @default none */
  readonly optionsOf?: (job: string) => pulumi.ComponentResourceOptions;
  /** Resolves an image's name to its reference. */
  readonly image: (name: string) => pulumi.Input<string>;
  /** Image for `call`, with Node 22 or newer. */
  readonly callImage: pulumi.Input<string>;
  /** StorageClass of volumes without one. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** Whether volumes without a setting of their own are kept when their job is deleted. @default true */
  readonly retainVolumes?: boolean;
  /** PriorityClass of all their pods, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
  /** Whether a preview shows the next runs, which differ from one preview to the next. @default true */
  readonly showsRuns?: boolean | undefined;
  /** Whether a pod that is stopped at its job's deadline is kept, with its log. @default false */
  readonly keepsStoppedPods?: boolean | undefined;
}

/**
 * The jobs of a stack, each as its own component.
 *
 * @throws if a job calls a service that is not in `services`
 */
export class Jobs extends pulumi.ComponentResource {
  /** Jobs without a schedule, for resources that must wait until they have succeeded. */
  readonly oneOff: readonly OneOffJob[];

  constructor(name: string, args: JobsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:jobs:Jobs", name, {}, opts);
    const created = Object.entries(args.jobs).map(([jobName, job]) => this.add(jobName, job, args));
    this.oneOff = created.filter((job) => job instanceof OneOffJob);
    this.registerOutputs({});
  }

  private add(jobName: string, job: JobSettings, args: JobsArgs): OneOffJob | ScheduledJob {
    const { call: path, image, schedule } = job;
    const called = path === undefined ? undefined : args.after?.get(calledService(path));
    const call =
      path === undefined
        ? undefined
        : {
            url: callUrl(path, args.services),
            timeoutSeconds: job.callTimeoutSeconds,
            retries: job.callRetries,
            onlyUnsent: job.callsOnce,
          };
    const generated = Object.keys(job.secrets?.generated ?? {}).length > 0;
    const namespace = args.elsewhere?.[jobName] ?? (generated ? (args.withSecrets ?? args.namespace) : args.namespace);
    const common = {
      ...job,
      call,
      namespace: called === undefined ? namespace : nameAfter(namespace, [called]),
      image: image === undefined ? args.callImage : args.image(image),
      pod: withImages(job.pod, args.image),
      keepsStoppedPods: args.keepsStoppedPods,
      priorityClassName: args.priorityClassName,
      storageClassName: args.storageClassName,
      ...(args.retainVolumes !== undefined && { retainVolumes: args.retainVolumes }),
    };
    const opts = { ...args.optionsOf?.(jobName), parent: this };
    return schedule === undefined
      ? new OneOffJob(jobName, common, opts)
      : new ScheduledJob(jobName, { ...common, schedule, showsRuns: args.showsRuns }, opts);
  }
}
