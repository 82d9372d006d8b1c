import type { Config } from "../../config/parse.ts";
import { isForbidden, type Kubectl, type ResourceType } from "../../engine/kubernetes/kubectl.ts";
import { podLabelsOf, servingKinds } from "../../engine/kubernetes/live-fields.ts";
import { newestFirst } from "../../engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { manifestLabel, namespaceRoleOf, type SecuredPods } from "../../plan/calls/index.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { list, suggestion } from "../../plan/util/index.ts";
import type { ReadOptions } from "../../system/kube-api/client.ts";
import { printToStderr } from "../../system/output.ts";

/** A service or a job of the stack file, or an entry of its manifests or charts. */
export interface Member {
  readonly name: string;
  readonly kind: "service" | "job" | "entry";
  readonly namespace: string;
}

/** A member with what the cluster has of it. */
export interface LiveMember extends Member {
  /** One for each version of a service. Of a job its runs, the latest first, and its CronJob. */
  readonly workloads: readonly KubeObject[];
  /** The latest first. */
  readonly pods: readonly KubeObject[];
}

/** Everything of a stack that can have pods of the user's. */
export function membersOf({ services, jobs, manifests, charts, namespaces }: Config): Member[] {
  const of = (
    kind: Member["kind"],
    section: Readonly<Record<string, SecuredPods & { namespace?: string | undefined }>>,
  ) =>
    Object.entries(section).map(([name, item]) => ({
      name,
      kind,
      namespace: item.namespace ?? namespaces[namespaceRoleOf(item)],
    }));
  return [...of("service", services), ...of("job", jobs), ...of("entry", { ...manifests, ...charts })];
}

/** The members with these names; all without a name. @throws for an unknown name */
export function selectMembers<Item extends Member>(all: readonly Item[], names: readonly string[]): readonly Item[] {
  const known = all.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    const others = known.length === 0 ? "it has none" : `it has ${list(known)}`;
    throw new Error(`"${unknown}" is not a service or a job of this stack; ${suggestion(unknown, known, others)}`);
  }
  return names.length === 0 ? all : all.filter(({ name }) => names.includes(name));
}

export const allKinds: readonly ResourceType[] = [
  "deployments",
  "statefulsets",
  "daemonsets",
  "cronjobs",
  "jobs",
  "pods",
];

const labelOf = { service: "app", job: jobLabel, entry: manifestLabel } as const;

export function belongsTo({ name, kind, namespace }: Member, object: KubeObject): boolean {
  const labels = podLabelsOf(object);
  if (object.metadata.namespace !== namespace || labels[labelOf[kind]] !== name) return false;
  return kind === "entry" || labels[manifestLabel] === undefined;
}

/**
 * Reads the workloads and pods of members. The roles of people do not reach the namespaces of charts and manifests, so such entries are
 * left out, unless no other member remains.
 *
 * @param kinds what to read, for a caller that needs less
 */
export async function readMembers<Item extends Member>(
  kubectl: Kubectl,
  members: readonly Item[],
  kinds: ResourceType | readonly ResourceType[] = allKinds,
  options?: ReadOptions,
): Promise<(Item & LiveMember)[]> {
  const [only] = members.length === 1 ? members : [];
  // Only the pods of an entry have its label.
  const labels = only === undefined || only.kind === "entry" ? undefined : `${labelOf[only.kind]}=${only.name}`;
  const namespaces = [...new Set(members.map(({ namespace }) => namespace))];
  const hidden: Item[] = [];
  const read = (namespace: string): Promise<KubeObject[]> =>
    kubectl.list(kinds, { namespace, labels }, options).catch((error: unknown) => {
      const inside = members.filter((member) => member.namespace === namespace);
      hidden.push(...inside);
      if (!isForbidden(error) || hidden.length === members.length || inside.some(({ kind }) => kind !== "entry"))
        throw error;
      return [];
    });
  const objects = newestFirst((await Promise.all(namespaces.map(read))).flat());
  warnOfHidden(hidden);
  return members
    .filter((member) => !hidden.includes(member))
    .map((member) => {
      const own = objects.filter((object) => belongsTo(member, object));
      const isWorkload = ({ kind }: KubeObject) =>
        kind !== "Pod" && (member.kind !== "service" || servingKinds.has(kind));
      return { ...member, workloads: own.filter(isWorkload), pods: own.filter(({ kind }) => kind === "Pod") };
    });
}

/** A command that watches reads its members many times. */
const warned = new WeakSet<Member>();

function warnOfHidden(hidden: readonly Member[]): void {
  for (const member of hidden.filter((each) => !warned.has(each))) {
    printToStderr(
      `warning: ${member.name} is left out, as this account may not read the namespace ${member.namespace}`,
    );
    warned.add(member);
  }
}
