import { count } from "../../plan/util/index.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import type { ApiError, Status } from "../../system/kube-api/api-error.ts";
import { RefusedObjects } from "./object-requests.ts";
import { describe, identityOf, type KubeObject } from "../runtime/objects.ts";

/** An error of the API server, and the object that it rejects. */
export interface Refusal {
  readonly object: KubeObject;
  readonly message: string;
  /** Whether the object could be deleted and created again with the change. */
  readonly isImmutable: boolean;
}

const fixedFields =
  /field is immutable|may not change once set|cannot change roleRef|updates to \w+ are forbidden|is immutable|updates to statefulset spec|forbidden: updates to/i;

const refusalStart = /^.*?(?:" is invalid: |failed to create typed patch object \([^)]*\): )/s;

/** Errors of the API server for objects that were applied or tried: immutable fields, invalid values. Others are omitted. */
export function readRefusals(error: ApiError, objects: readonly KubeObject[]): Refusal[] {
  const failures = error instanceof RefusedObjects ? error.failures : [];
  return failures.flatMap(({ item, error: { status } }) => {
    const object = objects.find((each) => each === item);
    return object !== undefined && refusalStart.test(status.message ?? "") ? refusalOf(status, object) : [];
  });
}

function refusalOf({ message: said = "" }: Status, object: KubeObject): Refusal {
  const message = said
    .replace(refusalStart, "")
    .replace(/^errors:\s*/, "")
    .replace(/\n\s*/g, " ");
  if (!fixedFields.test(message)) return { object, message: shorten(maskSecrets(message)), isImmutable: false };
  return immutableField(object, /^\[?([\w.[\]"/-]+):/.exec(message)?.[1] ?? "a field");
}

/** A definition is deleted with all its objects, and an operator's object, such as a database, often with its volumes. */
const holdsData = ({ apiVersion, kind }: KubeObject): boolean =>
  /^(PersistentVolume|VolumeSnapshot|CustomResourceDefinition$|Namespace$)/.test(kind) ||
  !/^(v1$|\w+\/|[\w.]+\.k8s\.io\/)/.test(apiVersion);

export function immutableField(object: KubeObject, field: string): Refusal {
  const { namespace } = object.metadata;
  const remove = `kubectl delete ${object.kind.toLowerCase()} ${object.metadata.name}${namespace === undefined ? "" : ` -n ${namespace}`}`;
  // Deleting it with its dependents can delete its claims, and a new name gives it empty ones.
  const fix = holdsData(object)
    ? "restore that value, as deleting or renaming the object can lose its data"
    : object.kind === "StatefulSet" && "volumeClaimTemplates" in (object["spec"] as object)
      ? `delete it without its claims (${remove} --cascade=orphan), then its pods, and run up again`
      : `rename the object, or delete it first (${remove}) and run up again`;
  return { object, message: `${field} is immutable; ${fix}`, isImmutable: true };
}

/** The server repeats entire pod templates in Go's notation; only the actual error matters. */
function shorten(message: string): string {
  const text = message.replace(/Invalid value: (?:\{.*\}|v\d\.\S*\{.*\}|&v\d.*\}): /g, "");
  return text.length > 400 ? `${text.slice(0, 400)}…` : text;
}

export function refusalError(refusals: readonly Refusal[]): Error {
  const lines = refusals.map(({ object, message }) => `  ${describe(identityOf(object))}: ${message}`);
  return new Error(`the API server rejects ${count(lines.length, "object")}:\n${lines.join("\n")}`);
}
