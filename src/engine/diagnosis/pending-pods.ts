import { isDeepStrictEqual } from "node:util";
import { parseQuantity } from "../../plan/objects/index.ts";
import { list } from "../../plan/util/index.ts";
import {
  type ContainerStatus,
  containerOf,
  type LiveEvent,
  podSpecOf,
  statusOf,
  templateOf,
  trueCondition,
} from "../kubernetes/live-fields.ts";
import { withoutHash } from "../kubernetes/last-good.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { type Cause, secondsBetween, settingOf, type Subject } from "./cause.ts";
import type { Evidence } from "./evidence.ts";
import { lastSeen } from "./listings.ts";
import { startFailure } from "./exits.ts";
import { clusterRegistry } from "../../plan/images/index.ts";

/** Volumes and networks often need a second attempt. */
const setupSeconds = 10;

/** Why the kubelet does not start a container. */
export function waitingCause(subject: Subject, pod: KubeObject, status: ContainerStatus): Cause | undefined {
  const { reason = "", message = "" } = status.state?.waiting ?? {};
  const image = containerOf(pod, status.name)?.image ?? status.image;
  if (/Image|Registry/.test(reason)) {
    const isMissing = /not found|manifest unknown/.test(message);
    const setting = settingOf(subject, "image");
    const fix = image.startsWith(`${clusterRegistry.host}/`)
      ? `npx quorum up pushes it again, if the registry's pod ${clusterRegistry.pod} runs`
      : isMissing
        ? `push it, or correct ${setting}`
        : reason === "ErrImageNeverPull"
          ? "load it on the node, or allow pulling it"
          : `check ${setting}, the registry and its credentials`;
    const text = `cannot pull ${image}: ${isMissing ? "the registry does not have it" : message || reason}; ${fix}`;
    // The message of a back-off may be from before the image was pushed.
    return {
      id: "image",
      state: "no image",
      text,
      blocks: isMissing && reason === "ErrImagePull" ? "final" : "lasting",
    };
  }
  if (reason === "CreateContainerConfigError") {
    const text = `cannot start: ${message.replace(/ \(pod: .*/, "")}; ${userFix(subject, image, message) ?? referenceFix(subject, pod, message)}`;
    return { id: "config", state: "cannot start", text, blocks: "lasting" };
  }
  if (reason !== "CreateContainerError" && reason !== "RunContainerError") return undefined;
  return { ...startFailure(subject, message), blocks: "lasting" };
}

function userFix({ key, entry }: Subject, image: string, message: string): string | undefined {
  if (!/runAsNonRoot|non-root policy/.test(message)) return undefined;
  const write =
    key === undefined
      ? "set securityContext: { runAsUser: UID } in the spec of its pods, in the manifest or with quorum:patches, with the ID of"
      : `set ${key}.user to the ID of`;
  const name = /non-numeric user \(([^)]+)\)/.exec(message)?.[1];
  if (name !== undefined)
    return `${write} the image's user ${name}, which this prints: docker run --rm --entrypoint id ${image}`;
  const asRoot =
    entry === undefined
      ? ""
      : `; if it must start as root, set podSecurity: baseline in the entry ${entry} of quorum:manifests or quorum:charts`;
  return `${write} a user that the image can run as${asRoot}`;
}

function referenceFix(subject: Subject, pod: KubeObject, message: string): string {
  const [, name] = /(?:secret|configmap) (?:"|\S+\/)([^\s"]+)/i.exec(message) ?? [];
  const isWhole = podSpecOf(pod)
    .containers.flatMap(({ envFrom = [] }) => envFrom)
    .some(({ secretRef, configMapRef }) => (secretRef ?? configMapRef)?.name === name);
  return `create it in the namespace ${pod.metadata.namespace}, or correct ${settingOf(subject, isWhole ? "envFrom" : "env")}`;
}

function evictionFix(subject: Subject, message: string): string {
  if (/DiskPressure|low on resource: (ephemeral-storage|inodes)/.test(message))
    return "free space on the node's disk, or enlarge it";
  return /ephemeral|emptydir/i.test(message)
    ? `raise ${settingOf(subject, "resources.limits.ephemeral-storage", "its limit of ephemeral-storage")}, or write to a volume`
    : `raise ${settingOf(subject, "resources.requests.memory")}, or add a node`;
}

/** Why a pod has no containers: it has no node, its volumes or its network are not ready, or it was evicted. */
export async function podCause(subject: Subject, pod: KubeObject, evidence: Evidence): Promise<Cause | undefined> {
  const { phase, reason, message = "", conditions = [] } = statusOf(pod);
  if (reason === "Evicted") {
    const fix = evictionFix(subject, message);
    return { id: "evicted", state: "evicted", text: `was evicted: ${sentence(message)}; ${fix}` };
  }
  if (phase !== "Pending" && phase !== undefined) return undefined;
  const isLate = secondsBetween(pod.metadata["creationTimestamp"] as string) >= setupSeconds;
  const scheduled = conditions.find(({ type }) => type === "PodScheduled");
  if (scheduled?.status === "True") {
    const events = isLate ? await evidence.warningsOf(pod) : [];
    const event = events.find(
      // A busy kubelet has not read the Secret or ConfigMap yet, and tries again.
      (each) =>
        /^Failed(Mount|AttachVolume|CreatePodSandBox)$/.test(each.reason ?? "") &&
        !/failed to sync \w+ cache/.test(each.message ?? ""),
    );
    if (event === undefined || trueCondition(pod, "PodReadyToStartContainers") !== undefined) return undefined;
    const isVolume = event.reason !== "FailedCreatePodSandBox";
    const fix = isVolume ? `create what is missing, or correct ${settingOf(subject, "volumes")}` : "check its node";
    return { id: "setup", state: "cannot start", text: `cannot start: ${sentence(event.message)}; ${fix}` };
  }
  const why = sentence(scheduled?.message?.replace(/\.? (no new claims|preemption:).*/s, ""));
  if (why === "" || /PersistentVolumeClaim/i.test(why)) return isLate ? claimCause(subject, pod, evidence) : undefined;
  // A node is joining.
  if (/node\.kubernetes\.io\/not-ready|no nodes available/.test(why)) return undefined;
  return { id: "scheduling", state: "no node", text: await unscheduled(subject, pod, why, evidence) };
}

const amountOf = (quantity: string): number => parseQuantity(quantity) ?? 0;
const sentence = (message = ""): string => message.trim().replace(/\.$/, "");

async function claimCause(subject: Subject, pod: KubeObject, evidence: Evidence): Promise<Cause | undefined> {
  const claims = (podSpecOf(pod).volumes ?? []).flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []);
  const { namespace } = pod.metadata;
  const [warnings, existing = []] = await Promise.all([
    evidence.warnings(namespace),
    evidence.list("persistentvolumeclaims", { namespace }),
  ]);
  // The scheduler's warning outlasts the absence of a claim that this deployment has created.
  const missing = claims.filter((name) => !existing.some(({ metadata }) => metadata.name === name));
  const event =
    warnings.find(({ involvedObject: { kind, name } }) => kind === "PersistentVolumeClaim" && claims.includes(name)) ??
    (await evidence.warningsOf(pod)).find(({ message = "" }) =>
      missing.some((name) => message.includes(`persistentvolumeclaim "${name}" not found`)),
    );
  if (event === undefined) return undefined;
  const why = sentence(
    event.message?.replace(/^0\/\d+ nodes are available: |\. (no new claims|preemption:|not found).*/gs, ""),
  );
  const text = `has no volume: ${why}; check ${settingOf(subject, "volumes")} and quorum:storage.className`;
  return { id: "claim", state: "no volume", text };
}

async function unscheduled(subject: Subject, pod: KubeObject, why: string, evidence: Evidence): Promise<string> {
  const short = (["memory", "cpu"] as const).filter((resource) => why.includes(`Insufficient ${resource}`));
  const nodes = short.length === 0 ? [] : ((await evidence.list("nodes")) ?? []);
  for (const resource of short) {
    const requested = podSpecOf(pod).containers[0]?.resources?.requests?.[resource] ?? "0";
    const largest = Math.max(...nodes.map((node) => amountOf(statusOf(node).allocatable?.[resource] ?? "0")));
    const has = resource === "cpu" ? String(largest) : `${Math.floor(largest / 2 ** 20 / 102.4) / 10}Gi`;
    if (nodes.length > 0 && amountOf(requested) > largest)
      return `requests ${requested} of ${resource}, but the largest node has ${has}; lower ${settingOf(subject, `resources.requests.${resource}`)}`;
  }
  const fixes = [
    ...short.map((resource) => `lower ${settingOf(subject, `resources.requests.${resource}`)}`),
    /node affinity\/selector/.test(why) && `correct ${settingOf(subject, "placement.nodeSelector", "nodeSelector")}`,
    /topology spread/.test(why) && `set ${settingOf(subject, "placement.spreadHosts", "its spread")} to soft`,
  ].filter((fix) => typeof fix === "string");
  if (fixes.length === 0 && why.includes("taint")) {
    // Newer schedulers do not name the taint. A toleration would not help, as the kubelet rejects the pod.
    const full = ((await evidence.list("nodes")) ?? []).filter((node) => trueCondition(node, "DiskPressure"));
    if (full.length > 0 || why.includes("disk-pressure"))
      return `cannot start, as the disk of ${list(full.map(({ metadata }) => metadata.name)) || "a node"} is full; free space, or enlarge it (docs/runbooks/node-disk-full.md)`;
    fixes.push(`add ${settingOf(subject, "placement.tolerations", "tolerations")}`);
  }
  return `fits on no node (${why}); ${list([...fixes, "add a node"], "or")}`;
}

/** Denials that last. A quota may have headroom later, and a missing ServiceAccount may still be created. */
const permanentDenial = /violates PodSecurity|denied (?:the )?request/;
const quotaKeys: Readonly<Record<string, string>> = { pods: "pods", cpu: "cpuMillis", memory: "memoryMiB" };

/**
 * Why a workload's pods are not created.
 *
 * @param since milliseconds since the epoch; an earlier denial may be of another template, and so does not end a wait
 */
export async function creationCause(
  subject: Subject,
  workload: KubeObject,
  since: number,
  evidence: Evidence,
): Promise<Cause | undefined> {
  const event = await creationFailure(workload, evidence);
  const isNew = event !== undefined && lastSeen(event) >= since;
  const refused = trueCondition(workload, "ReplicaFailure")?.message;
  const message = isNew || workload.kind !== "Deployment" ? event?.message : refused;
  if (message === undefined) return undefined;
  const reason = message.replace(/^.*? is forbidden: /s, "");
  const [, resource = "", limit] = /^exceeded quota: .* limited: ([^=]+)=([^,]+)/.exec(reason) ?? [];
  if (limit === undefined) {
    const text = `cannot create its pods: ${reason}; correct these fields of ${subject.key ?? "its pods"}`;
    return { id: "denied", state: "denied", text, blocks: isNew && permanentDenial.test(reason) ? "final" : undefined };
  }
  const key = quotaKeys[resource.replace("requests.", "")];
  const quota = subject.key === undefined || key === undefined ? "the quota" : `security.quota.apps.${key}`;
  const text = `cannot create a pod, as the quota of ${limit} ${resource} is used up; raise ${quota}, or lower ${settingOf(subject, resource === "pods" ? "replicas" : "resources")}`;
  return { id: "quota", state: "over quota", text };
}

/** The latest failure to create a pod of a workload's present template. An older ReplicaSet that is scaled up may be denied without harm to the rollout. */
async function creationFailure(workload: KubeObject, evidence: Evidence): Promise<LiveEvent | undefined> {
  const { name, namespace = "default" } = workload.metadata;
  const isDeployment = workload.kind === "Deployment";
  const isOwn = (about: LiveEvent["involvedObject"]) =>
    isDeployment
      ? about.kind === "ReplicaSet" && about.name.replace(/-[^-]+$/, "") === name
      : about.kind === workload.kind && about.name === name;
  const warnings = await evidence.warnings(namespace);
  const failures = warnings.filter(({ reason, involvedObject }) => reason === "FailedCreate" && isOwn(involvedObject));
  if (!isDeployment || failures.length === 0) return failures[0];
  // The Deployment's status cannot tell: its controller scales the old ReplicaSet before it creates and names the new one.
  const replicaSets = (await evidence.list("replicasets", { namespace })) ?? [];
  const older = replicaSets.filter((set) => !isDeepStrictEqual(withoutHash(templateOf(set)), templateOf(workload)));
  return failures.find(({ involvedObject }) => !older.some(({ metadata }) => metadata.name === involvedObject.name));
}
