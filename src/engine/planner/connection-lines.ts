import { list, listOf, mapOf, valueAt } from "../../plan/util/index.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** A connection that a change allows or forbids. */
export interface ConnectionChange {
  readonly from: string;
  readonly to: string;
  readonly isAllowed: boolean;
}

/** The label `app` of the pods that a NetworkPolicy is for. */
export function appOfPolicy(policy: KubeObject): string | undefined {
  const app =
    policy.kind === "NetworkPolicy" ? valueAt(policy, ["spec", "podSelector", "matchLabels", "app"]) : undefined;
  return typeof app === "string" ? app : undefined;
}

/** The callers and callees that the update of an app's NetworkPolicy adds and removes. */
export function connectionChanges(before: KubeObject, after: KubeObject): ConnectionChange[] {
  const app = appOfPolicy(after);
  if (app === undefined) return [];
  return (["egress", "ingress"] as const).flatMap((direction) => {
    const [had, has] = [peersOf(before, direction), peersOf(after, direction)];
    return [...had, ...has]
      .filter((peer) => had.has(peer) !== has.has(peer))
      .map((peer) => ({
        ...(direction === "egress" ? { from: app, to: peer } : { from: peer, to: app }),
        isAllowed: has.has(peer),
      }));
  });
}

function peersOf(policy: KubeObject, direction: "egress" | "ingress"): Set<string> {
  const peers = listOf(valueAt(policy, ["spec", direction])).flatMap((rule) => {
    const { ports, [direction === "egress" ? "to" : "from"]: given } = mapOf(rule);
    const numbers = direction === "egress" ? listOf(ports).map((port) => String(mapOf(port)["port"])) : [];
    const at = numbers.length === 0 ? "" : ` at port ${numbers.join(", ")}`;
    return (listOf(given).length === 0 ? [{}] : listOf(given)).map((peer) =>
      peerName(peer, at, policy.metadata.namespace),
    );
  });
  return new Set(peers);
}

function peerName(peer: unknown, ports: string, own: string | undefined): string {
  const { ipBlock, podSelector, namespaceSelector } = mapOf(peer);
  if (podSelector === undefined && namespaceSelector === undefined)
    return `${(mapOf(ipBlock)["cidr"] as string | undefined) ?? "any address"}${ports}`;
  const labelsOf = (selector: unknown) => mapOf(mapOf(selector)["matchLabels"]) as Readonly<Record<string, string>>;
  const { app, ...others } = labelsOf(podSelector);
  if (app !== undefined) return app;
  const namespace = namespaceSelector === undefined ? own : labelsOf(namespaceSelector)["kubernetes.io/metadata.name"];
  const labels = Object.entries(others).map(([key, value]) => `${key}=${value} `);
  return `pods ${labels.join("")}in ${namespace ?? "other namespaces"}`;
}

/** `web and worker may now call store`. Both ends of a connection report it, so duplicates are dropped. */
export function connectionLines(changes: readonly ConnectionChange[]): string[] {
  const byCallee = Map.groupBy(changes, ({ to, isAllowed }) => `may ${isAllowed ? "now" : "no longer"} call ${to}`);
  return [...byCallee].map(([text, all]) => `~ ${list([...new Set(all.map(({ from }) => from))].sort())} ${text}`);
}
