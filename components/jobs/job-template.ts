import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { ConnectablePods } from "../../src/plan/connections/index.ts";
import { callEnvironment, type CallSettings, jobLabel } from "../../src/plan/jobs/index.ts";
import { mergePod } from "../../src/plan/objects/index.ts";
import { backupTaskLabel } from "../../src/plan/platform/index.ts";
import { podTolerations, type ResourceSettings, sameNodeRule } from "../../src/plan/services/index.ts";
import { derive } from "../platform/derive.ts";
import { createAccount, needsToken } from "../workload/account.ts";
import type { PlacementArgs, ResourceArgs, SecretArgs, WorkloadArgs } from "../workload/args.ts";
import { inOrder } from "../workload/environment.ts";
import { type WorkloadFiles, workloadFiles } from "../workload/workload-files.ts";
import { type InlineOwner, moveInlineSecrets } from "../workload/inline-secrets.ts";
import { mergedPod } from "../workload/pod-template.ts";
import { processOf } from "../workload/container-process.ts";
import { claimedVolumes } from "../workload/volumes.ts";
import { programText } from "../programs/program-text.ts";
import { deadlineOf } from "./deadline.ts";

/** The process of a job and its limits, for jobs with and without a schedule. */
export interface JobArgs {
  /** Namespace of its pods, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /**
   * Pod Security level that the namespace enforces: with `restricted`, `user: root` is root only inside the container. @default restricted
   */
  readonly podSecurity?: WorkloadArgs["podSecurity"];
  /** DNS search domains of its pods in addition to their namespace's, such as data.svc.cluster.local. @default none */
  readonly searches?: WorkloadArgs["searches"];
  /** Name of its objects and label `app` of its pods, at most 40 characters; a change replaces them. @default the component's name */
  readonly jobName?: string;
  /** Image of the container; with `call`, an image with Node 22 or newer. */
  readonly image: pulumi.Input<string>;
  /** Replaces the image's entrypoint. @default the image's own; not with `call` */
  readonly command?: WorkloadArgs["command"];
  /** URL for a GET request; any response other than 2xx, after all retries, fails the job. */
  readonly call?: CallSettings | undefined;
  /** Arguments of the command. @default the image's own; not with `call` */
  readonly args?: WorkloadArgs["args"];
  /** Environment variables. @default none */
  readonly env?: Readonly<Record<string, pulumi.Input<string>>>;
  /** Environment from a field of the pod, a Secret or a ConfigMap, each as the `valueFrom` of Kubernetes. @default none */
  readonly envValueFrom?: WorkloadArgs["envValueFrom"];
  /** ConfigMaps and Secrets whose keys all become environment variables, as in Kubernetes. @default none */
  readonly envFrom?: WorkloadArgs["envFrom"];
  /** Files mounted at /etc/<jobName>, or at their own path if the key is an absolute one. @default none */
  readonly config?: Readonly<Record<string, pulumi.Input<string>>>;
  /** Secret environment variables and files: each run uses the values from its start. @default none */
  readonly secrets?: SecretArgs;
  /** Persistent directories, one PersistentVolumeClaim for each. @default none */
  readonly volumes?: WorkloadArgs["volumes"];
  /** Additional mounts: an emptyDir, a host path, or an existing claim. @default none */
  readonly mounts?: WorkloadArgs["mounts"];
  /** StorageClass of volumes without one. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** Whether volumes without a setting of their own are kept when the job is deleted. @default true */
  readonly retainVolumes?: boolean;
  /** Directories that the process can write to, deleted with the pod; `/` is the whole image. @default only /tmp */
  readonly writable?: readonly string[] | undefined;
  /** Content of /tmp: an empty directory, or the image's own, for which `/` must be in `writable`. @default empty */
  readonly tmp?: WorkloadArgs["tmp"];
  /** Numeric user ID of the process, with an optional group ID: `1000:0`. @default 10001 */
  readonly user?: string | undefined;
  /** Labels of its pods in addition to the selector's. @default none */
  readonly labels?: WorkloadArgs["labels"];
  /** Annotations of its pods. @default none */
  readonly annotations?: WorkloadArgs["annotations"];
  /** RBAC permissions in its namespace: resource to verbs. If set, the process gets a token. @default none */
  readonly access?: WorkloadArgs["access"];
  /** ServiceAccount of its pods. @default one of its own, without a token */
  readonly serviceAccount?: WorkloadArgs["serviceAccount"];
  /** Nodes that its pods can run on. @default any node without taints */
  readonly placement?: Pick<PlacementArgs, "nodeSelector" | "tolerations">;
  /** Labels `app` of the pods on whose node these must run, as they share a ReadWriteOnce claim; with their own. @default any node */
  readonly sameNodeAs?: WorkloadArgs["sameNodeAs"];
  /** Labels `app` of backups' pods, with their namespace. Its pods and those dumps do not start during each other. @default none */
  readonly apartFrom?: readonly { readonly app: string; readonly namespace: string }[] | undefined;
  /** Pods that can run at the same time. @default 1 */
  readonly parallelism?: number | undefined;
  /** Pods that must succeed. @default 1 */
  readonly completions?: number | undefined;
  /** With `Indexed`, each pod gets its index, starting at 0, in JOB_COMPLETION_INDEX. @default NonIndexed */
  readonly completionMode?: "NonIndexed" | "Indexed" | undefined;
  /** CPU, memory and disk of each of its pods. @default 100 millicores, 128 MiB of memory, 256 MiB of disk */
  readonly resources?: ResourceArgs;
  /** The resources that count for the name of a one-off Job, so that a new default does not repeat it. @default resources */
  readonly namedResources?: ResourceArgs | undefined;
  /** Seconds after which a run is stopped and counts as failed; Infinity for no deadline. @default 600 */
  readonly activeDeadlineSeconds?: number;
  /** Whether a pod that is stopped at the deadline is kept, with its log. A pod that is killed, also for its memory, is then not retried. @default false */
  readonly keepsStoppedPods?: boolean | undefined;
  /** Whether a variable of `env` is moved before those that refer to it as `$(NAME)`. Kubernetes only expands earlier ones. @default false */
  readonly ordersVariables?: boolean | undefined;
  /** Retries after failed pods; after the last one the run counts as failed. @default 3 */
  readonly backoffLimit?: number;
  /** Seconds after a run finishes until it is deleted. @default never, or by the history of its schedule */
  readonly ttlSeconds?: number | undefined;
  /** PriorityClass of its pods, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
  /** Fields of Kubernetes' PodSpec, merged over the generated ones: `null` removes a field. @default none */
  readonly pod?: WorkloadArgs["pod"];
  /** Fields of Kubernetes' Container, merged in the same way over the main container. @default none */
  readonly container?: WorkloadArgs["container"];
}

/** The script that sends the request of `call`. */
export const callScript = programText("call.mjs");
const scriptFile = "call.mjs";
const scriptDirectory = "/etc/quorum-call";

/** Objects that a job's runs depend on. */
export interface JobParts {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly account: pulumi.Output<string>;
  readonly files: WorkloadFiles;
  /** Volumes of the pod that are backed by its own claims. */
  readonly claimed: readonly k8s.types.input.core.v1.Volume[];
  /** The script of `call`. */
  readonly script: k8s.core.v1.ConfigMap | undefined;
  /** @default inline secrets stay in the pod template */
  readonly owner?: InlineOwner;
}

/** Creates the ServiceAccount of a job's pods, the Secret of their environment, and the script of `call`. */
export function createJobParts(name: string, args: JobArgs, parent: pulumi.Resource): JobParts {
  const { namespace, jobName = name } = args;
  const labels = { app: jobName, [jobLabel]: jobName };
  const account = createAccount(name, { name: jobName, namespace, labels }, args, parent);
  const script =
    args.call &&
    new k8s.core.v1.ConfigMap(
      `${name}-call`,
      { metadata: { name: `${jobName}-call`, namespace, labels }, data: { [scriptFile]: callScript } },
      { parent },
    );
  const files = workloadFiles(name, jobName, args, parent, labels);
  const claimed = claimedVolumes(name, jobName, args, parent);
  const owner = { resource: name, metadata: { name: jobName, namespace, labels }, parent };
  return { name: jobName, labels, account, script, files, claimed, owner };
}

/** The pods of a job, which have no clients. */
export function podsOf({ name }: JobParts, args: JobArgs): ConnectablePods {
  return { app: name, ports: [], peers: false, apiServer: needsToken(args) };
}

/** A single run. Retries use new pods, so that the logs of each are kept. */
export function jobSpec(args: JobArgs, parts: JobParts): k8s.types.input.batch.v1.JobSpec {
  const deadline = deadlineOf(args, parts.name);
  const merged = mergePod({ ...podSpec(args, parts), ...deadline.pod }, args, mergedPod(parts.name));
  const spec = parts.owner ? moveInlineSecrets(merged, parts.files.inline, parts.owner).spec : merged;
  const { podFailurePolicy, ...limits } = deadline.job;
  // The policy replaces an evicted pod without counting it, which would send the request again.
  const isSentOnce = args.call?.onlyUnsent === true && args.backoffLimit === 0;
  return {
    ...limits,
    ...(!isSentOnce && podFailurePolicy && { podFailurePolicy }),
    backoffLimit: args.backoffLimit ?? 3,
    ...(args.parallelism !== undefined && { parallelism: args.parallelism }),
    ...(args.completions !== undefined && { completions: args.completions }),
    ...(args.completionMode !== undefined && { completionMode: args.completionMode }),
    ...(args.ttlSeconds === undefined ? {} : { ttlSecondsAfterFinished: args.ttlSeconds }),
    template: {
      metadata: {
        labels: { ...args.labels, ...parts.labels },
        ...(Object.keys(args.annotations ?? {}).length > 0 && { annotations: { ...args.annotations } }),
      },
      spec,
    },
  };
}

function affinityOf({ sameNodeAs, apartFrom = [] }: JobArgs): Pick<k8s.types.input.core.v1.PodSpec, "affinity"> {
  const rule = sameNodeRule(sameNodeAs);
  if (apartFrom.length === 0) return rule;
  const terms = apartFrom.map(({ app, namespace }) => ({
    // All nodes have the same value of this label.
    topologyKey: "kubernetes.io/os",
    namespaces: [namespace],
    labelSelector: { matchLabels: { app }, matchExpressions: [{ key: backupTaskLabel, operator: "DoesNotExist" }] },
  }));
  return { affinity: { ...rule.affinity, podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } };
}

function podSpec(args: JobArgs, { name, account, script, files, claimed }: JobParts): k8s.types.input.core.v1.PodSpec {
  const { call, priorityClassName, placement = {}, envValueFrom = {} } = args;
  const command = call ? ["node", `${scriptDirectory}/${scriptFile}`] : args.command;
  const directories = script && {
    mountPath: scriptDirectory,
    volume: { name: "call", configMap: { name: script.metadata.name } },
  };
  const process = processOf(
    { ...args, command, resources: derive(args.resources ?? {}, (known: ResourceSettings) => known) },
    { folders: [...files.folders, ...(directories ? [directories] : [])], claimed },
  );
  const { nodeSelector = {}, tolerations = [] } = placement;
  return {
    serviceAccountName: account,
    automountServiceAccountToken: needsToken(args),
    enableServiceLinks: false,
    ...process.pod,
    restartPolicy: "Never",
    securityContext: process.securityContext,
    ...(priorityClassName === undefined ? {} : { priorityClassName }),
    ...(Object.keys(nodeSelector).length > 0 && { nodeSelector: { ...nodeSelector } }),
    ...podTolerations(tolerations),
    ...affinityOf(args),
    containers: [
      {
        name,
        image: args.image,
        ...process.container,
        env: [
          ...Object.entries(envValueFrom).map(([variable, valueFrom]) => ({ name: variable, valueFrom })),
          ...inOrder({ ...args.env, ...(call && callEnvironment(call)) }, files.env, args.ordersVariables),
        ],
      },
    ],
    volumes: process.volumes,
  };
}
