import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { defaultDrainSeconds, proxyAnnotations } from "../../src/plan/catalog/index.ts";
import { type MergedPod, mergePod, type PodChanges } from "../../src/plan/objects/index.ts";
import {
  planProbes,
  planTermination,
  podSelector,
  podTolerations,
  portsOf,
  type ResourceSettings,
  sameNodeRule,
  serviceDefaults,
  serviceResources,
  type Spreading,
  trialDelaySeconds,
  type WorkloadPlan,
} from "../../src/plan/services/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import { derive } from "../platform/derive.ts";
import { firstUnprivilegedPort, foreignContainer } from "../platform/restricted.ts";
import { podGraceSeconds } from "../../src/plan/enums/index.ts";
import { needsToken } from "./account.ts";
import type { PlacementArgs, WorkloadArgs } from "./args.ts";
import { environment } from "./environment.ts";
import type { WorkloadFiles } from "./workload-files.ts";
import { type InlineOwner, moveInlineSecrets } from "./inline-secrets.ts";
import { publicHash } from "../platform/shown-hash.ts";
import { processOf } from "./container-process.ts";

type PodSpec = k8s.types.input.core.v1.PodSpec;

export interface PodParts {
  readonly serviceName: string;
  /** Undefined for a service without versions. */
  readonly version?: string | undefined;
  /** The version's Kubernetes fields, which override those of the service. */
  readonly changes?: PodChanges | undefined;
  readonly account: pulumi.Output<string>;
  readonly files: WorkloadFiles;
  /** Volumes of the pod that are backed by its own claims; the controller adds those of a StatefulSet. */
  readonly claimed: readonly k8s.types.input.core.v1.Volume[];
  /** Whether the container must run for some seconds before its open port counts. @default false */
  readonly isOnTrial?: boolean;
}

/** The pod template of a workload. */
export function podTemplate(
  parts: PodParts,
  plan: WorkloadPlan,
  args: WorkloadArgs,
): k8s.types.input.core.v1.PodTemplateSpec {
  const { gracePeriodSeconds: graceSeconds = podGraceSeconds, besideProxy = false } = args;
  const drainSeconds = graceSeconds > defaultDrainSeconds ? graceSeconds : undefined;
  const ofProxy = besideProxy ? proxyAnnotations(drainSeconds, args.proxyIdleSeconds) : {};
  const annotations = { ...ofProxy, ...args.annotations, ...parts.files.annotations };
  const labels = { ...args.labels, ...podSelector(parts.serviceName, parts.version), ...serviceDefaults(args).labels };
  return {
    metadata: { labels, ...(Object.keys(annotations).length > 0 && { annotations }) },
    spec: [args, parts.changes ?? {}].reduce<PodSpec>(
      (spec, changes) => mergePod(spec, changes, mergedPod(parts.serviceName)),
      podSpec(parts, plan, args),
    ),
  };
}

/** The template with its inline secrets in a Secret, and the annotation that starts a rollout when one of them changes. */
export function withoutInlineSecrets(
  template: k8s.types.input.core.v1.PodTemplateSpec,
  { inline }: WorkloadFiles,
  owner: InlineOwner,
): { readonly template: k8s.types.input.core.v1.PodTemplateSpec; readonly hashes: WorkloadFiles["annotations"] } {
  const { spec, secrets } = moveInlineSecrets(template.spec as PodSpec, inline, owner);
  if (Object.keys(secrets).length === 0) return { template, hashes: {} };
  const scope = pulumi.interpolate`${owner.metadata.namespace}/${owner.metadata.name}`;
  const hashes = { "quorum.dev/inline-secret-hash": publicHash(secrets, scope) };
  const metadata = template.metadata as { readonly annotations?: object };
  return { template: { metadata: { ...metadata, annotations: { ...metadata.annotations, ...hashes } }, spec }, hashes };
}

/** How a user's Kubernetes fields are merged over the pod's. */
export function mergedPod(main: string): MergedPod {
  const later: MergedPod["later"] = (value, change) => (pulumi.output(value) as pulumi.Output<unknown>).apply(change);
  return { main, resources: containerResources(), later };
}

function podSpec(parts: PodParts, plan: WorkloadPlan, args: WorkloadArgs): PodSpec {
  const { serviceName, account, files, claimed } = parts;
  const { role, priorityClassName } = args;
  const defaults = serviceDefaults(args);
  const graceSeconds = args.gracePeriodSeconds ?? podGraceSeconds;
  const ports = portsOf(args);
  const lowest = Math.min(...ports.map(({ port }) => port));
  const process = processOf(
    {
      ...args,
      resources: derive(args.resources ?? {}, (known: ResourceSettings) => serviceResources(role, known)),
      writable: args.writable ?? defaults.writable,
      rights: defaults.knowsUser ? undefined : foreignContainer(args.user, args.podSecurity, lowest),
    },
    { folders: files.folders, claimed, fromTemplates: plan.kind === "StatefulSet" },
  );
  return {
    serviceAccountName: account,
    automountServiceAccountToken: needsToken(args),
    enableServiceLinks: false,
    ...process.pod,
    ...(priorityClassName !== undefined && { priorityClassName }),
    ...scheduling(podSelector(serviceName, parts.version), plan, args.placement ?? {}),
    ...sameNodeRule(args.sameNodeAs),
    securityContext: {
      ...process.securityContext,
      // Images for arbitrary user IDs make their directories writable for the group root.
      ...(!defaults.knowsUser && args.user === undefined && { supplementalGroups: [0] }),
      ...(lowest < firstUnprivilegedPort && {
        sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: String(lowest) }],
      }),
    },
    terminationGracePeriodSeconds: graceSeconds,
    containers: [
      {
        name: serviceName,
        image: args.image,
        ...process.container,
        env: environment({ serviceName, version: parts.version, secretEnv: files.env }, args),
        ...(ports.length > 0 && {
          ports: ports.map(({ name, port, protocol }) => ({ name, containerPort: port, protocol })),
        }),
        ...planProbes(args, parts.isOnTrial === true ? trialDelaySeconds : undefined),
        // Pods without a port have no clients, so they can stop immediately.
        ...(ports.length > 0 && {
          lifecycle: { preStop: { sleep: { seconds: planTermination(graceSeconds).preStopSeconds } } },
        }),
      },
    ],
    volumes: process.volumes,
  };
}

function scheduling(
  labels: Record<string, string>,
  { kind, spread }: WorkloadPlan,
  placement: PlacementArgs,
): Partial<PodSpec> {
  const { nodeSelector = {}, tolerations = [] } = placement;
  const rules: readonly (readonly [string, Spreading])[] = spread
    ? [
        ["kubernetes.io/hostname", spread.hosts],
        ["topology.kubernetes.io/zone", spread.zones],
      ]
    : [];
  const constraints = rules
    .filter(([, spreading]) => spreading !== "off")
    .map(([topologyKey, spreading]) => ({
      maxSkew: 1,
      topologyKey,
      whenUnsatisfiable: spreading === "hard" ? "DoNotSchedule" : "ScheduleAnyway",
      labelSelector: { matchLabels: labels },
      // Excludes drained, lost and tainted nodes: otherwise the missing pods there would keep new pods pending on all others.
      nodeTaintsPolicy: "Honor",
      // Each revision is spread separately, so that a rollout's new pods are even once the old ones are gone. Pods of a
      // StatefulSet are deleted before they are replaced, so theirs are always even.
      ...(kind === "Deployment" && { matchLabelKeys: ["pod-template-hash"] }),
    }));
  return {
    ...(constraints.length > 0 && { topologySpreadConstraints: constraints }),
    ...(Object.keys(nodeSelector).length > 0 && { nodeSelector: { ...nodeSelector } }),
    ...podTolerations(tolerations),
  };
}
