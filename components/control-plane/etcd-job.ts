import { join } from "node:path";
import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { etcdJobNames, type EtcdJobName, etcdJobTimes } from "../../src/plan/control-plane/etcd-jobs/index.ts";
import { textfileDirectory } from "../../src/plan/monitoring/index.ts";
import type { ResourceSettings } from "../../src/plan/services/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import { restrictedContainer } from "../platform/restricted.ts";
import { programText } from "../programs/program-text.ts";
import { partAccount, partCronJob, podFailurePolicy } from "../platform/part-pods.ts";

type PodSpec = k8s.types.input.core.v1.PodSpec;
type Volume = k8s.types.input.core.v1.Volume;
type VolumeMount = k8s.types.input.core.v1.VolumeMount;
type EnvVar = k8s.types.input.core.v1.EnvVar;

/** Common arguments of etcd's backup, maintenance and restore drill. */
export interface EtcdJobArgs {
  /** Namespace with the Pod Security level `privileged`: its pods read files of the host. */
  readonly namespace: pulumi.Input<string>;
  /** Image with Node 24.2 or newer, and tar. */
  readonly image: pulumi.Input<string>;
  /** Image of etcd, with etcdctl and etcdutl in the members' version. */
  readonly etcdImage: pulumi.Input<string>;
  /** Five cron fields. */
  readonly schedule: string;
  /** IANA time zone of the schedule, such as Europe/Berlin. */
  readonly timeZone: string;
  /** Names of the control-plane hosts, the preferred one first. */
  readonly hosts: readonly string[];
  /** PriorityClass of its pods, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
}

/** The settings that differ between the jobs. */
export interface EtcdJob {
  readonly task: EtcdJobName;
  /** Files of programs/etcd-care, the entry point first. */
  readonly files: readonly string[];
  /** Settings of the script. */
  readonly settings: object;
  readonly resources: ResourceSettings & { readonly ephemeralMiB: number };
  readonly env?: readonly EnvVar[];
  readonly volumes?: readonly Volume[];
  readonly mounts?: readonly VolumeMount[];
  readonly initContainers?: readonly k8s.types.input.core.v1.Container[];
}

/** Paths inside the script's container. */
export const etcdJobPaths = {
  programs: "/opt/etcd-care",
  work: "/work",
  state: "/state",
  metrics: "/metrics",
  store: "/store",
  etc: "/host",
} as const;

/** Directory on a control-plane host for files that one run leaves for the next. */
export const etcdJobDirectory = "/var/lib/quorum/etcd-care";
/** Port of the idle proxy; high enough to need no capability. */
const idlePort = 23_799;

/** A CronJob for etcd's maintenance, with its ServiceAccount and script. */
export function createEtcdJob(
  name: string,
  args: EtcdJobArgs,
  job: EtcdJob,
  parent: pulumi.Resource,
): k8s.batch.v1.CronJob {
  const jobName = etcdJobNames[job.task];
  const labels = { app: jobName, "quorum.dev/job": jobName };
  const metadata = { name: jobName, namespace: args.namespace, labels };
  const account = partAccount(name, metadata, { parent });
  const program = new k8s.core.v1.ConfigMap(
    `${name}-program`,
    { metadata, data: Object.fromEntries(job.files.map((file) => [file, programText(join("etcd-care", file))])) },
    { parent },
  );
  const { startingDeadlineSeconds, activeDeadlineSeconds } = etcdJobTimes[job.task];
  return partCronJob(
    `${name}-cronjob`,
    {
      metadata,
      schedule: args.schedule,
      timeZone: args.timeZone,
      startingDeadlineSeconds,
      job: { backoffLimit: 1, activeDeadlineSeconds, podFailurePolicy },
      pod: podSpec(args, job, account, program.metadata.name),
    },
    { parent },
  );
}

/**
 * The pod runs as root, because only root can read its files, but drops all other privileges of root. It has the pod
 * network, no ServiceAccount token, and only the host directories that its task needs.
 */
function podSpec(
  args: EtcdJobArgs,
  job: EtcdJob,
  account: pulumi.Input<string>,
  program: pulumi.Input<string>,
): PodSpec {
  const { priorityClassName } = args;
  return {
    serviceAccountName: account,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    restartPolicy: "Never",
    nodeSelector: { "node-role.kubernetes.io/control-plane": "" },
    tolerations: [{ key: "node-role.kubernetes.io/control-plane", operator: "Exists", effect: "NoSchedule" }],
    affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferences(args.hosts) } },
    securityContext: { runAsUser: 0, runAsGroup: 0, seccompProfile: { type: "RuntimeDefault" } },
    // Gives the script access to the files of the etcd container.
    shareProcessNamespace: true,
    ...(priorityClassName === undefined ? {} : { priorityClassName }),
    initContainers: [...(job.initContainers ?? []), tools(args)],
    containers: [
      {
        name: etcdJobNames[job.task],
        image: args.image,
        imagePullPolicy: "IfNotPresent",
        command: ["node", `${etcdJobPaths.programs}/${job.files[0] ?? ""}`],
        env: [
          { name: "SETTINGS", value: JSON.stringify(job.settings) },
          { name: "NODE_NAME", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } },
          { name: "HOME", value: etcdJobPaths.work },
          { name: "TMPDIR", value: etcdJobPaths.work },
          ...(job.env ?? []),
        ],
        terminationMessagePolicy: "FallbackToLogsOnError",
        resources: containerResources(job.resources),
        securityContext: restrictedContainer,
        volumeMounts: [
          { name: "program", mountPath: etcdJobPaths.programs, readOnly: true },
          { name: "work", mountPath: etcdJobPaths.work },
          { name: "state", mountPath: etcdJobPaths.state },
          { name: "metrics", mountPath: etcdJobPaths.metrics },
          ...(job.mounts ?? []),
        ],
      },
    ],
    volumes: [
      { name: "program", configMap: { name: program } },
      { name: "work", emptyDir: { sizeLimit: `${job.resources.ephemeralMiB}Mi` } },
      { name: "state", hostPath: { path: etcdJobDirectory, type: "DirectoryOrCreate" } },
      { name: "metrics", hostPath: { path: textfileDirectory, type: "DirectoryOrCreate" } },
      ...(job.volumes ?? []),
    ],
  };
}

/**
 * All tasks prefer the same host, as the restore drill uses files that the backup has left there. The weights are far apart, or the
 * scheduler's liking for an emptier host would decide.
 */
function preferences(hosts: readonly string[]) {
  return hosts.slice(0, 10).map((host, index) => ({
    weight: Math.ceil(100 / 5 ** index),
    preference: { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [host] }] },
  }));
}

/**
 * etcd's image has neither a shell nor cp to copy its binaries. So the container runs one of them idle (a proxy without
 * a target, on loopback), and the container next to it copies them from its file system; it ends with the pod.
 */
function tools({ etcdImage }: EtcdJobArgs): k8s.types.input.core.v1.Container {
  return {
    name: "tools",
    image: etcdImage,
    imagePullPolicy: "IfNotPresent",
    restartPolicy: "Always",
    command: [
      "/usr/local/bin/etcd",
      "gateway",
      "start",
      `--listen-addr=127.0.0.1:${idlePort}`,
      `--endpoints=127.0.0.1:${idlePort - 1}`,
    ],
    resources: {
      requests: { cpu: "5m", memory: "64Mi", "ephemeral-storage": "16Mi" },
      limits: { cpu: "100m", memory: "64Mi", "ephemeral-storage": "32Mi" },
    },
    securityContext: restrictedContainer,
  };
}
