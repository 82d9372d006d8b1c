import {
  type ManifestSource,
  type ManifestSources,
  appNamespaceRoles,
  type Call,
  calleeOf,
  remotePeerOf,
  isLimited,
  objectsOf,
  roleOfNamespace,
  podsOf,
  undeclared,
} from "../calls/index.ts";
import { type ChartObject, describe, replacementOf } from "../objects/index.ts";
import { oneProblem, type Problem, problemAt } from "../util/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { annotationProblems, type ControllerSettings } from "./manifest-annotations.ts";
import { createdNamespaces } from "./manifest-namespaces.ts";
import { callableServices, calledServices } from "./manifest-services.ts";

interface Caller {
  readonly calls: readonly Call[];
}

/** Other stack settings that manifests and charts are checked against. */
export interface ManifestContext extends Slice<StackKeys, "platform" | "namespaces.*"> {
  readonly services: Readonly<Record<string, Caller>>;
  readonly jobs: Readonly<Record<string, Caller>>;
  readonly mesh: { readonly external: Readonly<Record<string, unknown>> };
  readonly ingress: ControllerSettings;
}

/** Kinds that the stack creates for each service, with the service's name. */
const ofServices = ["ConfigMap", "Deployment", "DaemonSet", "Service", "ServiceAccount", "StatefulSet"];

/**
 * Problems in the user's own manifests and charts, and in calls to them, which can only be found once they are read.
 *
 * @param complete whether all could be read; otherwise a callee may be in a missing one
 */
export function manifestProblems(
  sources: ManifestSources,
  stack: ManifestContext,
  { complete }: { readonly complete: boolean },
): Problem[] {
  const callers: [string, Caller][] = [
    ...Object.entries(stack.services).map(([name, item]): [string, Caller] => [`quorum:services.${name}`, item]),
    ...Object.entries(stack.jobs).map(([name, item]): [string, Caller] => [`quorum:jobs.${name}`, item]),
    ...Object.values(sources).map((source): [string, Caller] => [source.key, source]),
  ];
  const own = Object.values(sources).flatMap(({ ownNamespace }) => ownNamespace ?? []);
  const inside = [...Object.values(stack.namespaces), ...createdNamespaces(sources), ...own];
  return [
    ...Object.values(sources).flatMap((source) => ownNamespaceProblems(source, stack)),
    ...Object.values(sources).flatMap((source) => objectProblems(source, stack, inside)),
    ...Object.values(sources).flatMap((source) => annotationProblems(source, stack.ingress)),
    ...(complete ? callers : []).flatMap(([key, { calls }]) =>
      calls.flatMap((call, index) => callProblems(`${key}.calls.${index}`, call, sources, stack)),
    ),
  ];
}

function ownNamespaceProblems({ key, ownNamespace }: ManifestSource, { namespaces }: ManifestContext): Problem[] {
  const namespaceRole = roleOfNamespace(ownNamespace, namespaces);
  if (namespaceRole === undefined) return [];
  const details = {
    value: `"${ownNamespace ?? ""}"`,
    rule: `that is quorum:namespaces.${namespaceRole}`,
    fix: "choose another one, or remove it",
  };
  return [problemAt(`${key}.namespace`, details)];
}

function objectProblems(
  source: ManifestSource,
  { platform, services, jobs, namespaces }: ManifestContext,
  inside: readonly string[],
): Problem[] {
  const { key, clusterWide = false } = source;
  const taken = { ...services, ...jobs };
  const mayBeOutside = platform === "owned" || clusterWide;
  return objectsOf(source).flatMap((object): Problem[] => {
    const { kind, metadata } = object;
    const own = Object.values(appNamespaceRoles).some(
      (namespaceRole) => metadata.namespace === namespaces[namespaceRole],
    );
    const app = own ? podsOf(object)?.metadata?.labels?.["app"] : undefined;
    const outside = mayBeOutside ? undefined : outOfNamespaceProblem(object, inside, source);
    if (outside !== undefined) return oneProblem(key, `has ${describe(object)}, which is ${outside}`);
    const replacement = replacementOf(object);
    if (replacement !== undefined)
      return oneProblem(key, {
        rule: `has ${describe(object)} of ${object.apiVersion}, which Kubernetes no longer serves`,
        fix: `use ${replacement}, whose fields may differ`,
      });
    if (kind === "Namespace" && Object.values(namespaces).includes(metadata.name))
      return [problemAt(key, { rule: `has ${describe(object)}, which the stack creates itself`, fix: "remove it" })];
    if (own && ofServices.includes(kind) && Object.hasOwn(services, metadata.name))
      return oneProblem(key, {
        rule: `has ${describe(object)}, but quorum:services.${metadata.name} creates an object with that name`,
        fix: "rename one of them",
      });
    if (app !== undefined && Object.hasOwn(taken, app))
      return oneProblem(key, {
        rule: `has ${describe(object)}, whose pods have the label app=${app}, which also selects those of ${Object.hasOwn(services, app) ? "quorum:services" : "quorum:jobs"}.${app}`,
        fix: "change one of them",
      });
    return [];
  });
}

/** How an object reaches beyond the stack's namespaces, and what to do about it; undefined if it does not. */
function outOfNamespaceProblem(
  { kind, metadata }: ChartObject,
  inside: readonly string[],
  { namespace: services }: ManifestSource,
): string | undefined {
  const { namespace } = metadata;
  if (kind === "Namespace" || (namespace !== undefined && inside.includes(namespace))) return undefined;
  const permission = "set clusterWide: true in the entry if the cluster's owner agrees, or remove it";
  if (namespace === undefined) return `cluster-scoped, but quorum:platform is shared; ${permission}`;
  const fix = namespace.startsWith("kube-")
    ? permission
    : `set namespace: ${namespace === "default" ? services : namespace} in the entry, or clusterWide: true if the cluster's owner agrees`;
  return `in namespace ${namespace}, which the stack does not create, but quorum:platform is shared; ${fix}`;
}

function callProblems(key: string, call: Call, sources: ManifestSources, stack: ManifestContext): Problem[] {
  const callee = calleeOf(call);
  const [declared, external] = [Object.keys(stack.services), Object.keys(stack.mesh.external)];
  if (remotePeerOf(call) !== undefined || [...declared, ...external].includes(callee)) return [];
  const called = calledServices(callee, sources);
  if (called.length === 0) {
    const added = Object.entries(sources).flatMap(([name, item]) =>
      callableServices(name, item).map((service) => service.name),
    );
    return [undeclared(key, callee, callee, { declared, external, added })];
  }
  if (isLimited(call))
    return oneProblem(key, {
      rule: `restricts requests to ${callee}, but that is not in the mesh, and NetworkPolicies cannot do that`,
      fix: "write only its name",
    });
  if (called.some(({ selector }) => selector !== undefined)) return [];
  return oneProblem(key, {
    value: `"${callee}"`,
    rule: "that Service has no selector, so its pods are unknown",
    fix: "add its endpoints to outbound, or call another Service",
  });
}
