import { type Labels, podsOf, withPods } from "../calls/index.ts";
import type { ChartObject, Mapping } from "../objects/index.ts";
import { withoutKeys } from "../util/index.ts";

/** Metadata that the API server writes, and would reject or ignore in another cluster. */
const serverFields = ["creationTimestamp", "generation", "managedFields", "resourceVersion", "selfLink", "uid"];
/** Annotations in which controllers record their state in the source cluster. */
const controllerAnnotations =
  /^(kubectl\.kubernetes\.io\/last-applied-configuration|deployment\.kubernetes\.io\/revision|batch\.kubernetes\.io\/job-tracking|pv\.kubernetes\.io\/.*|volume(\.beta)?\.kubernetes\.io\/(storage-provisioner|selected-node))$/;
const bindCompleted = "pv.kubernetes.io/bind-completed";
const jobLabels = ["controller-uid", "job-name", "batch.kubernetes.io/controller-uid", "batch.kubernetes.io/job-name"];

/**
 * An object as `kubectl get -o yaml` prints it, without the fields that are only valid in the source cluster.
 *
 * @returns undefined for an object that a cluster creates by itself, such as the pods of a Deployment
 */
export function withoutServerFields(given: ChartObject): ChartObject | undefined {
  const object = withoutJobSelector(withMetadata(given, serverFields));
  if (!isExported(given)) return object;
  if (isCreatedByCluster(given)) return undefined;
  const { spec, ...rest } = withMetadata(object, ["finalizers", "ownerReferences"]);
  return spec === undefined ? rest : { ...rest, spec: withoutAssignments(given, spec as Mapping) };
}

function isExported({ metadata, status }: ChartObject): boolean {
  // Tools that clean an export remove its status and its IDs, but may leave this.
  if (metadata.annotations?.[bindCompleted] !== undefined) return true;
  const hasStatus = typeof status === "object" && status !== null && Object.keys(status).length > 0;
  return metadata["uid"] !== undefined || typeof metadata["resourceVersion"] === "string" || hasStatus;
}

/** Kubernetes would immediately garbage-collect an object whose owner does not exist. */
function isCreatedByCluster({ kind, metadata, type }: ChartObject): boolean {
  const owners = (metadata["ownerReferences"] ?? []) as readonly { readonly controller?: boolean }[];
  const { name, annotations = {} } = metadata;
  return (
    owners.some(({ controller }) => controller === true) ||
    type === "kubernetes.io/service-account-token" ||
    annotations["endpoints.kubernetes.io/last-change-trigger-time"] !== undefined ||
    [`ConfigMap kube-root-ca.crt`, "ServiceAccount default", "Service kubernetes"].includes(`${kind} ${name}`)
  );
}

function withMetadata(object: ChartObject, dropped: readonly string[]): ChartObject {
  const { annotations = {}, ...metadata } = object.metadata;
  const kept = Object.entries(annotations ?? {}).filter(([key]) => !controllerAnnotations.test(key));
  return {
    ...object,
    metadata: {
      ...(withoutKeys(metadata, ...dropped) as ChartObject["metadata"]),
      ...(kept.length > 0 && { annotations: Object.fromEntries(kept) }),
    },
  };
}

/** Removes the addresses, volumes and nodes that the source cluster assigned. */
function withoutAssignments({ kind, status }: ChartObject, spec: Mapping): Mapping {
  const drop = (...fields: readonly string[]) => withoutKeys(spec, ...fields);
  if (kind === "Service" && spec["clusterIP"] !== "None")
    return drop("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy", "healthCheckNodePort");
  // The cluster has assigned nothing to a pending claim: its author has named the volume.
  if (kind === "PersistentVolumeClaim" && (status as Mapping | null | undefined)?.["phase"] !== "Pending")
    return drop("volumeName");
  if (kind === "PersistentVolume" && spec["claimRef"] !== undefined) {
    return { ...spec, claimRef: withoutKeys(spec["claimRef"] as Mapping, ...serverFields) };
  }
  return kind === "Pod" ? drop("nodeName") : spec;
}

/** Removes the selector and labels that Kubernetes generates for a Job; it rejects values from another Job. */
function withoutJobSelector(object: ChartObject): ChartObject {
  const spec = object["spec"] as Mapping | undefined;
  if (object.kind !== "Job" || spec === undefined || spec["manualSelector"] === true) return object;
  const job: ChartObject = { ...object, spec: withoutKeys(spec, "selector") };
  const labels = job.metadata["labels"] as Labels | undefined;
  const relabelled = labels === undefined ? job : { ...job, metadata: { ...job.metadata, labels: ownLabels(labels) } };
  return podsOf(job)?.metadata?.labels === undefined
    ? relabelled
    : withPods(relabelled, (pods) => ({
        ...pods,
        metadata: { ...pods.metadata, labels: ownLabels(pods.metadata?.labels ?? {}) },
      }));
}

const ownLabels = (labels: Labels): Labels => withoutKeys(labels, ...jobLabels);
