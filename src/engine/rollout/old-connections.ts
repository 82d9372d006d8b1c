import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { type Selector, selects } from "../../plan/objects/index.ts";
import { listOf, mapOf } from "../../plan/util/index.ts";
import { pause } from "../../system/process.ts";
import { hasReason, type Kubectl, type ResourceType } from "../kubernetes/kubectl.ts";
import { hasEnded, specOf } from "../kubernetes/live-fields.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import { groupOf, identityOf, type KubeObject, type ObjectIdentity, ownersOf } from "../runtime/objects.ts";
import type { WaitSettings } from "./wait.ts";

/** Marks the copy of a policy's earlier rules. Policies add up, so old pods keep their connections while it exists. */
const copyLabel = "quorum.dev/old-connections";

/** An object before and after a run. */
interface Change {
  readonly live: KubeObject | undefined;
  readonly object: KubeObject;
}

/** What a policy says about one direction: the pods that it isolates, and the rules that let connections through. */
interface Direction {
  readonly field: "ingress" | "egress" | "rules";
  readonly selector: Selector;
  readonly rules: readonly unknown[];
}

const resources: Readonly<Record<string, ResourceType>> = {
  "networking.k8s.io/NetworkPolicy": "networkpolicies.networking.k8s.io",
  "security.istio.io/AuthorizationPolicy": "authorizationpolicies.security.istio.io",
};
const resourceOf = ({ apiVersion, kind }: Pick<ObjectIdentity, "apiVersion" | "kind">): ResourceType | undefined =>
  resources[`${groupOf(apiVersion)}/${kind}`];

/**
 * Copies each policy that is about to lose a rule. A copy belongs to a policy that isolates the same pods after the run, so it blocks
 * nothing, and is deleted with the stack.
 *
 * @param changes the objects of the run, including the policies that stay the same
 * @param removed the objects that the run deletes
 */
export async function keepConnections(
  kubectl: Kubectl,
  changes: readonly Change[],
  removed: readonly ObjectIdentity[] = [],
): Promise<void> {
  const staying = changes.flatMap(({ live, object }) => (live && resourceOf(object) ? { live, object } : []));
  const leaving = removed.some(resourceOf) ? await kubectl.get(removed.filter(resourceOf)) : [];
  const lost = [...staying, ...leaving.map((live) => ({ live, object: undefined }))].flatMap(({ live, object }) =>
    directionsOf(live).flatMap((old) => {
      if (old.rules.length === 0 || (object !== undefined && keepsRules(object, old))) return [];
      const owners = staying.filter(
        (other) => other.live.metadata.namespace === live.metadata.namespace && isolates(other.object, old),
      );
      const owner = owners.find((other) => other.live === live) ?? owners[0];
      return owner === undefined ? [] : { live, old, owner: owner.live };
    }),
  );
  if (lost.length === 0) return;
  const callers = lost.flatMap(({ live, old }) => (old.field === "egress" ? live : []));
  const pods = await podsBeside(kubectl, callers);
  const copies = lost.map(({ live, old, owner }) => copyOf(live, specOfCopy(live, old, pods), owner));
  await kubectl.apply(copies, { dryRun: false });
}

function directionsOf(policy: KubeObject): Direction[] {
  const spec = specOf(policy);
  if (policy.kind === "AuthorizationPolicy") {
    const allowsToPods = (spec["action"] ?? "ALLOW") === "ALLOW" && !("targetRef" in spec || "targetRefs" in spec);
    return allowsToPods ? [{ field: "rules", selector: spec.selector ?? {}, rules: listOf(spec["rules"]) }] : [];
  }
  const types = spec["policyTypes"] ?? ["Ingress", ...(listOf(spec["egress"]).length > 0 ? ["Egress"] : [])];
  return listOf(types).map((type) => {
    const field = type === "Egress" ? "egress" : "ingress";
    return { field, selector: mapOf(spec["podSelector"]), rules: listOf(spec[field]) };
  });
}

const covers = ({ field, selector }: Direction, old: Direction): boolean =>
  field === old.field && (Object.keys(selector).length === 0 || isDeepStrictEqual(selector, old.selector));

const isolates = (policy: KubeObject, old: Direction): boolean => directionsOf(policy).some((now) => covers(now, old));

function keepsRules(policy: KubeObject, old: Direction): boolean {
  const rules = directionsOf(policy).flatMap((now) => (covers(now, old) ? now.rules.flatMap(byPeer) : []));
  return old.rules.flatMap(byPeer).every((rule) => rules.some((other) => isDeepStrictEqual(other, rule)));
}

/** Splits a rule into one for each peer, so that a further peer is no loss. It also adds the protocol, as the API server does. */
function byPeer(given: unknown): object[] {
  const rule = mapOf(given);
  const ports = listOf(rule["ports"]).map((port) => ({ protocol: "TCP", ...mapOf(port) }));
  const field = "from" in rule ? "from" : "to";
  const peers = listOf(rule[field]);
  return (peers.length === 0 ? [undefined] : peers).map((peer) => ({ ...rule, ports, [field]: peer }));
}

/** Only the revisions that run now keep their outgoing connections: a new pod that still needs one must fail its release. */
function specOfCopy(live: KubeObject, { field, selector, rules }: Direction, pods: readonly KubeObject[]): object {
  if (field === "rules") return specOf(live);
  if (field === "ingress") return { podSelector: selector, policyTypes: ["Ingress"], ingress: rules };
  const selected = pods.flatMap(({ metadata: { namespace, labels = {} } }) =>
    namespace === live.metadata.namespace && selects(selector, labels) ? [labels] : [],
  );
  const revisions = ["pod-template-hash", "controller-revision-hash"]
    .filter((key) => selected.length > 0 && selected.every((labels) => key in labels))
    .map((key) => ({
      key,
      operator: "In",
      values: [...new Set(selected.flatMap((labels) => labels[key] ?? []))].sort(),
    }));
  const matchExpressions = [...(selector.matchExpressions ?? []), ...revisions];
  return { podSelector: { ...selector, matchExpressions }, policyTypes: ["Egress"], egress: rules };
}

/** The name depends on the rules, so that a run does not overwrite the copy of an unfinished one. */
function copyOf({ apiVersion, kind, metadata }: KubeObject, spec: object, owner: KubeObject): KubeObject {
  const hash = createHash("sha256").update(JSON.stringify(spec)).digest("hex").slice(0, 8);
  return {
    apiVersion,
    kind,
    metadata: {
      name: `${metadata.name.slice(0, 240)}-old-${hash}`,
      namespace: metadata.namespace ?? "default",
      labels: { ...metadata.labels, [copyLabel]: "true" },
      ownerReferences: [{ apiVersion, kind, name: owner.metadata.name, uid: owner.metadata["uid"] }],
    },
    spec,
  };
}

/** The copies that belong to the policies among these objects, including those of earlier runs. */
export async function findCopies(kubectl: Kubectl, objects: readonly KubeObject[]): Promise<KubeObject[]> {
  const policies = objects.filter(resourceOf);
  if (policies.length === 0) return [];
  const kinds = [...new Set(policies.flatMap((policy) => resourceOf(policy) ?? []))];
  const copies =
    (await getPermitted(kubectl, kinds, { labels: copyLabel })) ??
    (await listBeside(kubectl, kinds, policies, copyLabel));
  const owns = ({ kind, metadata: { name, namespace = "default" } }: KubeObject, copy: KubeObject) =>
    kind === copy.kind && namespace === copy.metadata.namespace && ownersOf(copy)[0]?.name === name;
  return copies.filter((copy) => policies.some((policy) => owns(policy, copy)));
}

/** Deletes copies of policies, once the pods that a finished rollout has replaced are gone. It needs no Lease. */
export async function closeConnections(
  copies: readonly KubeObject[],
  { kubectl, log, timeoutSeconds }: Pick<WaitSettings, "kubectl" | "log" | "timeoutSeconds">,
): Promise<void> {
  if (copies.length === 0) return;
  const ends = performance.now() + timeoutSeconds * 1000;
  // The timestamp is the end of the grace period. A pod on a node that is off stays for longer.
  const secondsLeft = ({ metadata }: KubeObject) => (Date.parse(metadata.deletionTimestamp ?? "") - Date.now()) / 1000;
  const isStopping = (pod: KubeObject) => !hasEnded(pod) && secondsLeft(pod) > 0;
  let old = (await podsBeside(kubectl, copies)).filter(isStopping).sort((a, b) => secondsLeft(b) - secondsLeft(a));
  if (old[0] !== undefined)
    log(
      `waiting for the old pods to stop, before their connections are closed: ${old[0].metadata.name} has up to ${Math.ceil(secondsLeft(old[0]))} s`,
    );
  while (old[0] !== undefined) {
    if (performance.now() > ends)
      return log(
        `warning: pod ${old[0].metadata.name} has not stopped after ${timeoutSeconds} s, so the connections that this release removes stay open until the next up`,
      );
    await pause(1000);
    old = (await kubectl.get(old.map(identityOf))).filter(isStopping);
  }
  // A later run may have deleted a copy, and made its own with the same name.
  const remove = (copy: KubeObject) =>
    kubectl
      .delete(copy, copy.metadata, { preconditions: { uid: String(copy.metadata["uid"]) } })
      .catch((error: unknown) => {
        if (!hasReason(error, "Conflict")) throw error;
      });
  await Promise.all(copies.map(remove));
}

async function podsBeside(kubectl: Kubectl, objects: readonly KubeObject[]): Promise<KubeObject[]> {
  return (await listBeside(kubectl, ["pods"], objects)).filter((pod) => !hasEnded(pod));
}

/** Lists in each namespace of these objects, as an account may not be allowed to list across all. */
async function listBeside(
  kubectl: Kubectl,
  kinds: readonly ResourceType[],
  objects: readonly KubeObject[],
  labels?: string,
): Promise<KubeObject[]> {
  const namespaces = new Set(objects.map(({ metadata }) => metadata.namespace ?? "default"));
  const lists = await Promise.all(
    [...namespaces].map((namespace) => getPermitted(kubectl, kinds, { namespace, labels })),
  );
  return lists.flatMap((items) => items ?? []);
}
