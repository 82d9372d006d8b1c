import { annotationsOf, specOf, templateOf } from "../kubernetes/live-fields.ts";
import { builtInGroups, groupOf, type KubeObject } from "../runtime/objects.ts";

/** An annotation of a disabled object, and a label that no pod and no node has. */
const disabledKey = "quorum.dev/disabled";
const nothing = { [disabledKey]: "true" };
/** A name that no class, gateway or workload has. */
const nobody = "quorum-disabled";

/** The fields of `spec` with which an object of a kind has no effect. */
const disablingFields: Readonly<Record<string, object>> = {
  Deployment: { replicas: 0 },
  StatefulSet: { replicas: 0 },
  CronJob: { suspend: true },
  HorizontalPodAutoscaler: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: nobody } },
  PodDisruptionBudget: { selector: { matchLabels: nothing } },
  Service: { selector: nothing },
  NetworkPolicy: { podSelector: { matchLabels: nothing } },
  Ingress: { ingressClassName: nobody },
  "gateway.networking.k8s.io/HTTPRoute": { parentRefs: [] },
  "networking.istio.io/VirtualService": { gateways: [nobody] },
  "security.istio.io/AuthorizationPolicy": {
    selector: { matchLabels: nothing },
    targetRef: undefined,
    targetRefs: undefined,
  },
};

/** A live object without its effect on pods, requests and permissions; undefined if its kind cannot be disabled. */
export function disabled(live: KubeObject): KubeObject | undefined {
  const marked = { ...live, metadata: { ...live.metadata, annotations: { ...annotationsOf(live), ...nothing } } };
  const [group, spec, template] = [groupOf(live.apiVersion), specOf(live), templateOf(live)];
  const kind = builtInGroups.has(group) ? live.kind : `${group}/${live.kind}`;
  if (kind === "RoleBinding" || kind === "ClusterRoleBinding") return { ...marked, subjects: [] };
  // Its claims would be deleted with its pods.
  if (spec.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete") return undefined;
  const fields =
    kind === "DaemonSet"
      ? { template: { ...template, spec: { ...template.spec, nodeSelector: nothing } } }
      : disablingFields[kind];
  return fields && { ...marked, spec: { ...spec, ...fields } };
}

/** Whether a rollback has taken the pods of a workload. */
export const isScaledDown = (live: KubeObject): boolean =>
  disabledKey in annotationsOf(live) && specOf(live).replicas === 0;
