import { jobLabel } from "../../plan/jobs/index.ts";
import { diffObjects, type FieldChange } from "../../engine/runtime/object-diff.ts";
import { identityOf, type KubeObject, type ObjectIdentity } from "../../engine/runtime/objects.ts";
import { compareText } from "../../plan/util/index.ts";
import { redactChange } from "./redact.ts";
import type { Rendered } from "./rendered.ts";
import { fixedFieldsOf, lossByChange, lossByRemoval } from "./replacement.ts";
import { at } from "./tree-values.ts";
import { widening } from "./widening.ts";

/** From the highest risk to the lowest. */
export const risks = ["data", "replace", "remove", "widen", "change", "add"] as const;
export type Risk = (typeof risks)[number];

export interface RenderedChange {
  readonly identity: ObjectIdentity;
  readonly action: "add" | "change" | "remove" | "replace";
  readonly risk: Risk;
  /** Reasons for the risk level; they contain values from the objects. */
  readonly reasons: readonly string[];
  /** Without secrets. */
  readonly fields: readonly FieldChange[];
}

/** The differences between two renders, the riskiest first. Pure. */
export function compareRenders(base: Rendered, head: Rendered): RenderedChange[] {
  const again = jobsRunAgain(base, head);
  const changes: RenderedChange[] = [];
  for (const [key, object] of head.objects) {
    const before = base.objects.get(key) ?? again.get(key);
    const change = before === undefined ? source(object) : difference(before, object);
    if (change !== undefined) changes.push(change);
  }
  const renamed = new Set(again.values());
  for (const [key, object] of base.objects)
    if (!head.objects.has(key) && !renamed.has(object)) changes.push(removal(object, base.kept.has(key)));
  return changes.sort((a, b) => risks.indexOf(a.risk) - risks.indexOf(b.risk) || compareText(nameOf(a), nameOf(b)));
}

/** A Job's name contains a hash of its content: a Job with other content is the successor of the old one. */
function jobsRunAgain(base: Rendered, head: Rendered): Map<string, KubeObject> {
  const location = (object: KubeObject) => {
    const job = object.metadata.labels?.[jobLabel];
    const own = job ?? object.metadata.name.replace(/-[0-9a-f]{8}$/, "");
    return object.kind === "Job" ? `${object.metadata.namespace ?? ""}/${own}` : undefined;
  };
  const removed = new Map<string, KubeObject>();
  for (const [key, object] of base.objects) {
    const job = location(object);
    if (job !== undefined && !head.objects.has(key)) removed.set(job, object);
  }
  const pairs = new Map<string, KubeObject>();
  for (const [key, object] of head.objects) {
    const job = location(object);
    const before = job === undefined || base.objects.has(key) ? undefined : removed.get(job);
    if (before !== undefined) pairs.set(key, before);
  }
  return pairs;
}

function source(object: KubeObject): RenderedChange {
  const reasons = widening(undefined, object);
  return {
    identity: identityOf(object),
    action: "add",
    risk: reasons.length > 0 ? "widen" : "add",
    reasons,
    fields: [],
  };
}

function removal(object: KubeObject, kept: boolean): RenderedChange {
  const change = { identity: identityOf(object), action: "remove", fields: [] } as const;
  if (kept) return { ...change, risk: "remove", reasons: ["is protected or retained: it stays in the cluster"] };
  const loss = lossByRemoval(object);
  if (loss !== undefined) return { ...change, risk: "data", reasons: [loss] };
  return { ...change, risk: "remove", reasons: removalReasons(object) };
}

/** The consequences of deleting an object. */
function removalReasons(object: KubeObject): string[] {
  const { kind } = object;
  if (kind === "StatefulSet") return ["its pods are deleted; their claims remain without an owner"];
  if (kind === "NetworkPolicy") return ["its pods accept all connections, unless another policy selects them"];
  if (kind === "AuthorizationPolicy")
    return [
      at(object, "spec", "action") === "DENY"
        ? "no longer denies"
        : "its pods accept requests from all callers, unless another policy selects them",
    ];
  if (kind === "PeerAuthentication") return ["mTLS follows the default of the mesh"];
  if (kind.startsWith("ValidatingAdmission") || kind.endsWith("WebhookConfiguration"))
    return ["requests that it denied are allowed"];
  if (kind === "PodDisruptionBudget") return ["a drain can evict all pods at the same time"];
  if (kind === "CronJob" && /backup|drill/.test(object.metadata.name))
    return ["backups or restore tests no longer run"];
  if (kind === "Secret") return ["its data is lost"];
  return [];
}

function difference(before: KubeObject, after: KubeObject): RenderedChange | undefined {
  const fields = diffObjects(before, after);
  if (fields.length === 0) return undefined;
  const fixed = fixedFieldsOf(before, fields);
  const again = before.metadata.name !== after.metadata.name;
  const loss = lossByChange(before, after, fields);
  const wider = widening(before, after);
  const replaced = again || fixed.length > 0;
  const reasons = [
    ...loss,
    ...(again ? ["runs again, with a new name"] : []),
    ...(fixed.length > 0
      ? [`is re-created, because these fields are immutable: ${fixed.map(({ path }) => path).join(", ")}`]
      : []),
    ...wider,
    ...(at(before, "spec", "suspend") !== true && at(after, "spec", "suspend") === true
      ? ["no longer runs: it is suspended"]
      : []),
  ];
  return {
    identity: identityOf(after),
    action: replaced ? "replace" : "change",
    risk: loss.length > 0 ? "data" : replaced ? "replace" : wider.length > 0 ? "widen" : "change",
    reasons,
    fields: fields.map(redactChange),
  };
}

const nameOf = ({ identity: { kind, namespace = "", name } }: RenderedChange) => `${kind}/${namespace}/${name}`;
