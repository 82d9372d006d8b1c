import { createHash } from "node:crypto";
import { groupOf, isBuiltIn, isClusterScoped } from "../objects/index.ts";

/** A Kubernetes object, as in a manifest. */
export interface DeliveredObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly annotations?: Readonly<Record<string, string>> | undefined;
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

/** Directories of a deployable render, in the order in which their objects are needed. */
export const layers = ["cluster", "platform", "apps", "routes"] as const;
export type DeliveryLayer = (typeof layers)[number];

/** Format version of a deployable render. 1 is the format of a render for review: numbered files in one directory. */
export const layoutVersion = 2;

/** The directory of an object, which never changes: otherwise one Kustomization would delete what another has just adopted. */
export function layerOf(object: DeliveredObject, appNamespaces: readonly string[]): DeliveryLayer {
  const { namespace } = object.metadata;
  if (isClusterScoped(object) || namespace === undefined) return "cluster";
  // A route must only refer to versions with ready pods.
  if (object.kind === "VirtualService") return "routes";
  return appNamespaces.includes(namespace) ? "apps" : "platform";
}

/** Path of an object's file. It only depends on the object's kind, namespace and name, so other objects never rename it. */
export function pathOf(object: DeliveredObject, layer: DeliveryLayer): string {
  const { apiVersion, kind, metadata } = object;
  const group = isBuiltIn(object) ? "" : `.${groupOf(apiVersion)}`;
  const full = `${kind.toLowerCase()}${group}-${metadata.name}`;
  const safe = full.replace(/[^a-z0-9.-]/g, "_");
  const mark = safe === full ? "" : `-${createHash("sha256").update(metadata.name).digest("hex").slice(0, 6)}`;
  return [layer, ...(layer === "cluster" ? [] : [metadata.namespace]), `${safe}${mark}.yaml`].join("/");
}
