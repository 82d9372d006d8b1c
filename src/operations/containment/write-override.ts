import { readDelivery } from "../../engine/inventory/delivered.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { specOf } from "../../engine/kubernetes/live-fields.ts";
import {
  declaredAnnotation,
  declaredOf,
  type Override,
  overrideManager,
  overrideOf,
} from "../../engine/kubernetes/overrides.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { toolTitles } from "../../plan/delivery/index.ts";
import { overrideAnnotation } from "../../plan/services/index.ts";
import { mapValues } from "../../plan/util/index.ts";
import { personName } from "../../system/lock.ts";
import type { Log } from "../../system/output.ts";
import type { Outline } from "../records/outline.ts";

/** What the commands of containment know of a stack. It comes from its latest release, so the checkout may be in any state. */
export interface ContainmentRun {
  readonly kubectl: Kubectl;
  readonly stack: string;
  readonly outline: Outline;
  readonly log: Log;
}

interface OverrideOptions {
  /** Further annotations. @default none */
  readonly more?: Readonly<Record<string, string>>;
  /** The stack's values of the fields. @default those that the object has */
  readonly values?: Override["spec"];
}

/** Overrides fields of an object's `spec`, or adds annotations. @returns the object */
export function setOverride(
  kubectl: Kubectl,
  live: KubeObject,
  spec: Override["spec"],
  { more = {}, values = { ...specOf(live) } }: OverrideOptions = {},
): Promise<KubeObject> {
  const override: Override = { format: 1, by: personName(), time: new Date().toISOString(), spec };
  const declared = (overrideOf(live) && declaredOf(live)) ?? mapValues(spec, (_value, field) => values[field]);
  const hasFields = Object.keys(spec).length > 0;
  const annotations = {
    ...more,
    [overrideAnnotation]: JSON.stringify(override),
    ...(hasFields && { [declaredAnnotation]: JSON.stringify(declared) }),
  };
  const patch = { metadata: { annotations }, ...(hasFields && { spec }) };
  return kubectl.patch(live, live.metadata, patch, { manager: overrideManager });
}

/** Gives an object the stack's values again. @param more further annotations to remove @returns the object */
export function removeOverride(kubectl: Kubectl, live: KubeObject, ...more: readonly string[]): Promise<KubeObject> {
  const annotations = Object.fromEntries([overrideAnnotation, declaredAnnotation, ...more].map((key) => [key, null]));
  const spec = declaredOf(live);
  const patch = { metadata: { annotations }, ...(spec && { spec }) };
  return kubectl.patch(live, live.metadata, patch, { manager: overrideManager });
}

const reverts = {
  argocd: "reverts this at its next sync, and at once if it heals the app by itself",
  flux: "reverts this at its next reconciliation",
  kubectl: "reverts this when its manifests are next applied",
} as const;

/**
 * Says how long an override of a field lasts.
 *
 * @param undo the arguments of quorum that undo it
 * @param key the same decision in the stack file
 */
export async function sayHowLong(run: ContainmentRun, undo: string, key: string): Promise<void> {
  const { kubectl, stack, outline, log } = run;
  const tool = await readDelivery(kubectl, stack, outline.appsNamespace);
  const command = `npx quorum ${undo} --stack ${stack}`;
  if (tool === undefined) return log(`deployments and rollbacks keep this; to undo it: ${command}`);
  log(
    `warning: ${toolTitles[tool]} delivers stack ${stack}, and ${reverts[tool]}; to keep it, pause that tool, or set ${key} and deliver the render`,
  );
  log(`to undo it: ${command}`);
}
