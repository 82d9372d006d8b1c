import { type Labels, podsOf, type PodTemplate } from "../calls/index.ts";
import { type ChartObject, type ChartPlan, groupOf } from "../objects/index.ts";
import { calledByApiServers, isSelected } from "./manifest-services.ts";
import { accountOf } from "./tokens.ts";

interface Rules {
  readonly rules?: readonly { readonly apiGroups?: readonly string[] }[];
}

interface Binding {
  readonly roleRef?: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly { readonly kind: string; readonly name: string }[];
}

/** The definition of a custom resource's kind, if it is among the objects. */
function definitionOf({ apiVersion, kind }: ChartObject, { first }: ChartPlan): ChartObject | undefined {
  return first.find(({ spec }) => {
    const { group, names } = (spec ?? {}) as { readonly group?: string; readonly names?: { readonly kind?: string } };
    return group === groupOf(apiVersion) && names?.kind === kind;
  });
}

/**
 * Objects that must work before a custom resource is created, and until it is deleted: its definition, the webhooks that check it, and the
 * workloads that serve these or remove its finalizers.
 *
 * @returns none unless the objects define its kind
 */
export function operatorOf(resource: ChartObject, objects: ChartPlan): ChartObject[] {
  const definition = definitionOf(resource, objects);
  if (definition === undefined) return [];
  const { rest } = objects;
  const isAboutGroup = ({ rules = [] }: Rules) =>
    rules.some(({ apiGroups = [] }) => apiGroups.includes(groupOf(resource.apiVersion)));
  const webhooks = rest.filter((item) => ((item["webhooks"] ?? []) as readonly Rules[]).some(isAboutGroup));
  const called = [definition, ...webhooks].flatMap(calledByApiServers).map(({ name }) => name);
  const selectors = rest
    .filter(({ kind, metadata }) => kind === "Service" && called.includes(metadata.name))
    .map(({ spec }) => (spec as { readonly selector?: Labels }).selector)
    .filter((selector) => selector !== undefined);
  const roles = rest.filter((item) => item.kind.endsWith("Role") && isAboutGroup(item as Rules));
  const accounts: unknown[] = (rest as readonly Binding[])
    .filter(({ roleRef }) =>
      roles.some(({ kind, metadata }) => kind === roleRef?.kind && metadata.name === roleRef.name),
    )
    .flatMap(({ subjects = [] }) => subjects.filter(({ kind }) => kind === "ServiceAccount").map(({ name }) => name));
  const workloads = rest.filter((item) => {
    const pods = ["Deployment", "StatefulSet"].includes(item.kind) ? podsOf(item) : undefined;
    if (pods === undefined || waitsFor(pods, resource)) return false;
    return accounts.includes(accountOf(pods)) || selectors.some((selector) => isSelected(pods, selector));
  });
  return [definition, ...webhooks, ...workloads];
}

/** Whether pods mount a Secret that the resource names, as that of a Certificate: they cannot start before it exists. */
function waitsFor({ spec }: PodTemplate, resource: ChartObject): boolean {
  const text = JSON.stringify(resource["spec"] ?? {});
  return (spec?.volumes ?? []).some((volume) => {
    const { secretName } = (volume["secret"] ?? {}) as { readonly secretName?: string };
    return secretName !== undefined && text.includes(JSON.stringify(secretName));
  });
}

/** Names of entries, those that define a kind before those that use it. */
export function operatorsFirst(entries: Readonly<Record<string, { readonly objects: ChartPlan }>>): string[] {
  const [started, order] = [new Set<string>(), new Set<string>()];
  const visit = (name: string, { rest }: ChartPlan) => {
    if (started.has(name)) return;
    started.add(name);
    for (const [other, { objects }] of Object.entries(entries))
      if (objects.first.length > 0 && rest.some((item) => definitionOf(item, objects))) visit(other, objects);
    order.add(name);
  };
  for (const [name, { objects }] of Object.entries(entries)) visit(name, objects);
  return [...order];
}
