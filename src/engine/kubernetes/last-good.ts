import { withoutKeys } from "../../plan/util/index.ts";
import type { Kubectl, ResourceType } from "./kubectl.ts";
import { identityOf, keyOf, type KubeObject, type ObjectIdentity, ownersOf } from "../runtime/objects.ts";
import { getMany } from "./read-objects.ts";
import { readinessOf } from "./readiness.ts";
import { readyContainers } from "./workload-pods.ts";
import { annotationsOf, type LivePodTemplate, servingKinds, statusOf, templateOf } from "./live-fields.ts";

/** A workload's last good state: its pod template, and the files and variables that the template refers to. */
export interface GoodState {
  readonly template: LivePodTemplate;
  readonly files: readonly KubeObject[];
}

/** Marks a workload that is rolled back automatically when its rollout fails. */
export const rollbackAnnotation = "quorum.dev/rollback";

export function rollsBack(object: KubeObject): boolean {
  return (
    (servingKinds.has(object.kind) && annotationsOf(object)[rollbackAnnotation] === "true") || followsRelease(object)
  );
}

/** Whether a workload is also rolled back if another part of its release fails. */
export function followsRelease(object: KubeObject): boolean {
  return servingKinds.has(object.kind) && annotationsOf(object)[rollbackAnnotation] === "release";
}

/** The state of every ready workload among these, by key, as a rollback target. */
export async function readGoodStates(kubectl: Kubectl, live: readonly KubeObject[]): Promise<Map<string, GoodState>> {
  const lastGood = live.filter((object) => servingKinds.has(object.kind) && readinessOf(object).ready);
  const referred = lastGood.map((object) => referredFiles(templateOf(object), object.metadata.namespace));
  const distinct = [...new Map(referred.flat().map((identity) => [keyOf(identity), identity])).values()];
  const files = distinct.length === 0 ? [] : await kubectl.get(distinct);
  return new Map(
    lastGood.map((object, index) => {
      const mine = new Set((referred[index] ?? []).map(keyOf));
      const state = { template: templateOf(object), files: files.filter((file) => mine.has(keyOf(identityOf(file)))) };
      return [keyOf(identityOf(object)), state];
    }),
  );
}

/** The ConfigMaps and Secrets that a template refers to. */
export function referredFiles(template: LivePodTemplate, namespace: string | undefined): ObjectIdentity[] {
  const { volumes = [], containers = [], initContainers = [] } = template.spec ?? {};
  const sources = volumes.flatMap((volume) => [volume, ...(volume.projected?.sources ?? [])]);
  const all = [...initContainers, ...containers];
  const variables = all.flatMap(({ env = [] }) => env.flatMap(({ valueFrom }) => valueFrom ?? []));
  const whole = all.flatMap(({ envFrom = [] }) => envFrom);
  const referred = [
    ...sources.map(({ configMap, secret }) => ({ ConfigMap: configMap, Secret: secret })),
    ...variables.map(({ configMapKeyRef, secretKeyRef }) => ({ ConfigMap: configMapKeyRef, Secret: secretKeyRef })),
    ...whole.map(({ configMapRef, secretRef }) => ({ ConfigMap: configMapRef, Secret: secretRef })),
  ];
  return (["ConfigMap", "Secret"] as const).flatMap((kind) =>
    referred.flatMap((source) => {
      const { secretName, name = secretName }: { name?: string | undefined; secretName?: string | undefined } =
        source[kind] ?? {};
      return name === undefined ? [] : [{ apiVersion: "v1", kind, namespace, name }];
    }),
  );
}

/**
 * The latest earlier template of a workload that still has a ready pod. For a rollout that an earlier run started,
 * whose previous template is not recorded.
 */
export async function servingTemplate(kubectl: Kubectl, workload: KubeObject): Promise<LivePodTemplate | undefined> {
  const namespace = workload.metadata.namespace ?? "default";
  const owned = async (type: ResourceType) => {
    const all = await getMany(kubectl, type, namespace);
    return all.filter((object) => ownersOf(object).some(({ uid }) => uid === workload.metadata["uid"]));
  };
  return workload.kind === "Deployment"
    ? servingReplicaSet(await owned("replicasets"))
    : servingRevision(workload, ...(await Promise.all([owned("controllerrevisions"), owned("pods")])));
}

function servingReplicaSet(replicaSets: readonly KubeObject[]): LivePodTemplate | undefined {
  const revision = (set: KubeObject) => Number(annotationsOf(set)["deployment.kubernetes.io/revision"] ?? 0);
  const [, ...earlier] = [...replicaSets].sort((a, b) => revision(b) - revision(a));
  const serving = earlier.find((set) => (statusOf(set).availableReplicas ?? 0) > 0);
  return serving === undefined ? undefined : withoutHash(templateOf(serving));
}

function servingRevision(
  { metadata: { name } }: KubeObject,
  revisions: readonly KubeObject[],
  pods: readonly KubeObject[],
): LivePodTemplate | undefined {
  const ready = pods.filter((pod) => readyContainers(pod).length > 0);
  const labels = new Set(ready.map(({ metadata }) => metadata.labels?.["controller-revision-hash"] ?? ""));
  const [, ...earlier] = [...revisions].sort((a, b) => Number(b["revision"]) - Number(a["revision"]));
  // A StatefulSet's pods are labeled with the revision's name, a DaemonSet's with its suffix.
  const serving = earlier.find(({ metadata }) =>
    [...labels].some((label) => metadata.name === label || metadata.name === `${name}-${label}`),
  );
  const template = (serving?.["data"] as { spec?: { template?: Record<string, unknown> } } | undefined)?.spec?.template;
  if (template === undefined) return undefined;
  return withoutKeys(template, "$patch");
}

/** Removes the label that a Deployment adds to distinguish its ReplicaSets. */
export function withoutHash(template: LivePodTemplate): LivePodTemplate {
  const { metadata = {} } = template;
  return { ...template, metadata: { ...metadata, labels: withoutKeys(metadata.labels ?? {}, "pod-template-hash") } };
}

export function withContent(file: KubeObject, then: KubeObject): KubeObject {
  return { ...(withoutKeys(file, "data", "binaryData") as unknown as KubeObject), ...contentOf(then) };
}

export function contentOf(file: KubeObject): { data?: unknown; binaryData?: unknown } {
  const { data, binaryData } = file;
  return { ...(data === undefined ? {} : { data }), ...(binaryData === undefined ? {} : { binaryData }) };
}
