import type { DeliveryTool } from "../enums/index.ts";
import { hookOf } from "../objects/index.ts";
import { withoutKeys } from "../util/index.ts";
import type { DeliveredObject, DeliveryLayer } from "./layout.ts";
import { isNeededFirst } from "./sync-waves.ts";

/** Information about an object that the tools need in addition to its manifest. */
export interface DeliveryOptions {
  readonly layer: DeliveryLayer;
  /** Whether the object stays in the cluster when it is removed from the stack. */
  readonly kept: boolean;
  /** Fields that other controllers change, such as `webhooks[0].clientConfig.caBundle`. */
  readonly ignoreChanges: readonly string[];
  /** Argo CD's sync wave. @default that of a stack without hooks */
  readonly wave?: number | undefined;
}

/** Deleting one of these also deletes the content that others have put into it. */
const containers = new Set(["Namespace", "CustomResourceDefinition", "PersistentVolumeClaim", "PersistentVolume"]);

export { isNeededFirst };

/** An autoscaler's field is not in the manifest, so no tool applies it. */
export const ignoredFields = (ignoreChanges: readonly string[]): string[] =>
  ignoreChanges.filter((path) => path !== "spec.replicas");

const argocd = "argocd.argoproj.io";
const flux = "kustomize.toolkit.fluxcd.io";
const stays = { argocd: [`${argocd}/sync-options`, "Prune=false,Delete=false"], flux: [`${flux}/prune`, "disabled"] };
const syncWave = `${argocd}/sync-wave`;
/** Created once: a Job's template is immutable, and istiod changes its webhooks. */
const createdOnce = [`${flux}/ssa`, "IfNotPresent"];
/** Scripts and settings have variables of their own. */
const verbatim = [`${flux}/substitute`, "disabled"];

/** Annotations that make a tool handle an object as `up` does. */
export function deliveryAnnotations(
  tool: DeliveryTool,
  object: DeliveredObject,
  options: DeliveryOptions,
): Record<string, string> {
  if (tool === "kubectl") return {};
  const isKept = options.kept || containers.has(object.kind);
  const { wave = isNeededFirst(object) ? -1 : options.layer === "routes" ? 1 : 0 } = options;
  const hasOwnWave = object.metadata.annotations?.[syncWave] !== undefined;
  const forArgocd = [
    ...(isKept ? [stays.argocd] : []),
    ...(wave === 0 || hasOwnWave ? [] : [[syncWave, String(wave)]]),
  ];
  const forFlux = [
    ...(isKept ? [stays.flux] : []),
    ...(ignoredFields(options.ignoreChanges).length > 0 ? [createdOnce] : []),
    ...(JSON.stringify(object).includes("${") ? [verbatim] : []),
  ];
  return Object.fromEntries(tool === "argocd" ? forArgocd : forFlux) as Record<string, string>;
}

const added = [stays.argocd, stays.flux, createdOnce, verbatim].map(([key, value]) => `${key}: ${value}`);

/** An object without the annotations in which renders for review and for the tools differ. */
export function withoutDeliveryAnnotations<Given extends DeliveredObject>(object: Given): Given {
  return withoutAnnotations(
    withoutHook(object),
    (key, value) => key === syncWave || added.includes(`${key}: ${value}`),
  );
}

/** Argo CD deletes a hook of Helm and creates it again at every sync; `up` applies it like any other object. */
export function withoutHook<Given extends DeliveredObject>(object: Given): Given {
  return hookOf(object) === undefined ? object : withoutAnnotations(object, (key) => key.startsWith("helm.sh/hook"));
}

function withoutAnnotations<Given extends DeliveredObject>(
  object: Given,
  isDropped: (key: string, value: string) => boolean,
): Given {
  const { annotations, ...metadata } = object.metadata;
  const own = Object.entries(annotations ?? {}).filter(([key, value]) => !isDropped(key, value));
  if (own.length === Object.keys(annotations ?? {}).length) return object;
  return { ...object, metadata: { ...metadata, ...(own.length > 0 && { annotations: Object.fromEntries(own) }) } };
}

/** Adapts an object so that a tool can safely apply and delete it. */
export function settled(object: DeliveredObject): DeliveredObject {
  const { spec } = object as { readonly spec?: Readonly<Record<string, unknown>> };
  // `up` protects the claims before it deletes a StatefulSet; a tool that prunes does not.
  if (object.kind === "StatefulSet") {
    const given = spec?.["persistentVolumeClaimRetentionPolicy"] as object | undefined;
    const retention = { whenScaled: "Retain", ...given, whenDeleted: "Retain" };
    return { ...object, spec: { ...spec, persistentVolumeClaimRetentionPolicy: retention } };
  }
  // The tools would re-create a Job that deletes itself. Its name has a hash of what it runs, so a change is a new Job.
  if (object.kind === "Job" && spec?.["ttlSecondsAfterFinished"] !== undefined)
    return { ...object, spec: withoutKeys(spec, "ttlSecondsAfterFinished") };
  return object;
}
