// Functions that create Pulumi resources or their arguments.
import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import * as jobTemplate from "../jobs/job-template.ts";
import * as alertmanagerPodModule from "../monitoring/alertmanager-pod.ts";
import type { AlertmanagerArgs } from "../monitoring/alertmanager.ts";
import * as grafanaPodModule from "../monitoring/grafana-pod.ts";
import type { GrafanaArgs } from "../monitoring/grafana.ts";
import { type LogCollectorArgs, collectorAccount, collectorPod } from "../monitoring/log-collector.ts";
import * as tlsFiles from "../monitoring/tls-files.ts";
import * as exposureModule from "../platform/exposure.ts";
import * as partPods from "../platform/part-pods.ts";
import * as traefikPodModule from "../platform/traefik-pod.ts";
import * as accountModule from "../workload/account.ts";
import type { WorkloadArgs } from "../workload/args.ts";
import * as controller from "../workload/controller.ts";
import * as podTemplateModule from "../workload/pod-template.ts";
import { createScaling } from "../workload/scaling.ts";
import * as volumesModule from "../workload/volumes.ts";
import * as workloadFilesModule from "../workload/workload-files.ts";
import type { Peer } from "../../src/plan/calls/peers.ts";
import type { ApiPermissions } from "../../src/plan/services/api-permissions.ts";
import type { WorkloadPlan } from "../../src/plan/services/workload.ts";
import { type Accepting, adaptArgument, type Optional, withAliases } from "./adapt.ts";
import { type ReleasedPlan, upgradeWorkloadPlan } from "./workloads.ts";

type PodSpec = k8s.types.input.core.v1.PodSpec;
type Name = pulumi.Output<string>;

/** Permissions, which were the whole argument, are lists of verbs; no other setting of an account is a list. */
function upgradeAccount(args: accountModule.AccountArgs | ApiPermissions | undefined): accountModule.AccountArgs {
  return Object.values(args ?? {}).every((value) => Array.isArray(value))
    ? { access: args as ApiPermissions | undefined }
    : (args as accountModule.AccountArgs);
}

export const makeAccount = adaptArgument(accountModule.createAccount, 2, upgradeAccount);
export const needsToken = (args?: accountModule.AccountArgs | ApiPermissions): boolean =>
  accountModule.needsToken(upgradeAccount(args));

export type ControllerParts = Optional<controller.ControllerParts, "isProbed">;
/** Controllers without `isProbed` did not wait after a pod was ready. */
export function makeController(
  parts: ControllerParts,
  plan: WorkloadPlan | ReleasedPlan,
  args: WorkloadArgs,
  opts: pulumi.CustomResourceOptions,
): ReturnType<typeof controller.createController> {
  return controller.createController({ isProbed: true, ...parts }, upgradeWorkloadPlan(plan), args, opts);
}

export const makeScaling = adaptArgument(createScaling, 2, upgradeWorkloadPlan);
export const podTemplate = adaptArgument(podTemplateModule.podTemplate, 1, upgradeWorkloadPlan);

// These read fewer arguments of a workload than they took.
export const claimedVolumes: Accepting<typeof volumesModule.claimedVolumes, 2, WorkloadArgs> =
  volumesModule.claimedVolumes;
export const workloadFiles: Accepting<typeof workloadFilesModule.workloadFiles, 2, WorkloadArgs> =
  workloadFilesModule.workloadFiles;

/** The first release returned the ServiceAccount instead of its name. */
type AccountName = Name & { readonly metadata: pulumi.Output<{ name: string; namespace: string }> };
const withMetadata = (name: Name, namespace: pulumi.Input<string>): AccountName =>
  withAliases(
    name.apply((value) => value),
    { metadata: pulumi.output({ name, namespace }) },
  );

interface ReleasedJobParts extends Pick<jobTemplate.JobParts, "name" | "labels" | "script"> {
  readonly account: k8s.core.v1.ServiceAccount;
  readonly secretEnv: readonly k8s.types.input.core.v1.EnvVar[];
}

/** Does not read the job's image. */
export function makeJobParts(
  name: string,
  args: Optional<jobTemplate.JobArgs, "image">,
  parent: pulumi.Resource,
): jobTemplate.JobParts & Pick<ReleasedJobParts, "secretEnv"> & { readonly account: AccountName } {
  const parts = jobTemplate.createJobParts(name, args as jobTemplate.JobArgs, parent);
  return { ...parts, account: withMetadata(parts.account, args.namespace), secretEnv: parts.files.env };
}

export const jobSpec = adaptArgument(jobTemplate.jobSpec, 1, (parts: jobTemplate.JobParts | ReleasedJobParts) =>
  "files" in parts
    ? parts
    : {
        ...parts,
        account: parts.account.metadata.name,
        files: { env: parts.secretEnv, folders: [], annotations: {} },
        claimed: [],
      },
);

export function readingAccount(
  name: string,
  pods: Pick<Peer, "app"> & Partial<Pick<Peer, "account">>,
  namespace: pulumi.Input<string>,
  resource: string,
  options: { parent: pulumi.Resource },
): { account: AccountName; binding: k8s.rbac.v1.ClusterRoleBinding } {
  const { account, binding } = collectorAccount(name, pods, namespace, resource, options);
  return { account: withMetadata(account, namespace), binding };
}

/** The first release returned volumes and mounts in separate lists. */
type Volumes = partPods.Mounted[] & {
  volumes: k8s.types.input.core.v1.Volume[];
  mounts: k8s.types.input.core.v1.VolumeMount[];
};
const withLists = (mounted: partPods.Mounted[]): Volumes =>
  withAliases(mounted, {
    volumes: mounted.map(({ name, source }) => ({ name, ...source })),
    mounts: partPods.mountsOf(mounted),
  });

export const tlsVolume = (...args: Parameters<typeof tlsFiles.tlsVolume>): Volumes =>
  withLists(tlsFiles.tlsVolume(...args));
export const webVolume = (...args: Parameters<typeof tlsFiles.webVolume>): Volumes =>
  withLists(tlsFiles.webVolume(...args));

type AlertmanagerSecrets = Parameters<typeof alertmanagerPodModule.alertmanagerPod>[1];

// With an account, as in the first release, the next three return the whole PodSpec.
export function alertmanagerPod(args: AlertmanagerArgs, account: Name, config: Name): PodSpec;
export function alertmanagerPod(args: AlertmanagerArgs, secrets: AlertmanagerSecrets | Name): partPods.PartPod;
export function alertmanagerPod(
  args: AlertmanagerArgs,
  second: AlertmanagerSecrets | Name,
  config?: Name,
): PodSpec | partPods.PartPod {
  if (config !== undefined) return partPods.partPod(second as Name, alertmanagerPod(args, config));
  return alertmanagerPodModule.alertmanagerPod(
    args,
    pulumi.Output.isInstance(second) ? { config: second, credentials: undefined } : second,
  );
}

type GrafanaMounts = grafanaPodModule.Mounted;
type ReleasedGrafanaMounts = Omit<GrafanaMounts, "secrets"> & { readonly client: Name | undefined };

export function grafanaPod(args: GrafanaArgs, account: Name, mounted: ReleasedGrafanaMounts): PodSpec;
export function grafanaPod(args: GrafanaArgs, mounted: GrafanaMounts): partPods.PartPod;
export function grafanaPod(
  args: GrafanaArgs,
  second: GrafanaMounts | Name,
  mounted?: ReleasedGrafanaMounts,
): PodSpec | partPods.PartPod {
  if (mounted === undefined) return grafanaPodModule.grafanaPod(args, second as GrafanaMounts);
  const secrets = mounted.client === undefined ? [] : [mounted.client];
  return partPods.partPod(second as Name, grafanaPodModule.grafanaPod(args, { secrets, ...mounted }));
}

export function traefikPod(args: traefikPodModule.IngressControllerArgs, account: Name, service: Name): PodSpec;
export function traefikPod(args: traefikPodModule.IngressControllerArgs, service: Name): partPods.PartPod;
export function traefikPod(
  args: traefikPodModule.IngressControllerArgs,
  second: Name,
  service?: Name,
): PodSpec | partPods.PartPod {
  return service === undefined
    ? traefikPodModule.traefikPod(args, second)
    : partPods.partPod(second, traefikPodModule.traefikPod(args, service));
}

interface PlainExposure {
  readonly annotations?: Readonly<Record<string, string>>;
  readonly loadBalancerClass?: string;
  readonly loadBalancerIP?: string;
}
type PlainExposureArgs = {
  readonly port: number;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
} & Readonly<Partial<Record<"loadBalancerClass" | "address", string | undefined>>>;

/** Plain arguments have plain results. */
export const exposure = exposureModule.exposure as ((
  expose: PlainExposureArgs | undefined,
) => PlainExposure & { type: "LoadBalancer" | "ClusterIP" }) &
  typeof exposureModule.exposure;

/** The container of a collector whose configuration is the volume `config`. */
export function collectorContainer(
  name: string,
  args: LogCollectorArgs,
  securityContext: k8s.types.input.core.v1.SecurityContext,
  mounts: readonly k8s.types.input.core.v1.VolumeMount[] = [],
): k8s.types.input.core.v1.Container {
  const pod = partPods.partPod("", collectorPod(name, args, pulumi.output(""), mounts as readonly partPods.Mounted[]));
  const [container] = pod.containers as [k8s.types.input.core.v1.Container];
  return { ...container, securityContext };
}
