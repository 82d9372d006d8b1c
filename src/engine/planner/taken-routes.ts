import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { overlapOf, type RouteClaim, routeClaims } from "../../plan/ingress/index.ts";
import { valueAt } from "../../plan/util/index.ts";
import { isOurs, type StackHome } from "../inventory/stack-home.ts";
import { getPermitted, type KubectlReader } from "../kubernetes/read-objects.ts";
import type { KubeObject } from "../runtime/objects.ts";
import type { ObjectChange } from "./changes.ts";
import { annotationsOf } from "../kubernetes/live-fields.ts";

/** Stacks of one repository are mostly its environments, which get each other's hostname by mistake, through `extends`. */
const sharesHostname = "quorum.dev/shares-hostname";
const defaultClass = "ingressclass.kubernetes.io/is-default-class";

const nameOf = ({ kind, metadata }: KubeObject): string => `${kind} ${metadata.namespace ?? ""}/${metadata.name}`;
const addressOf = ({ hostname, path }: RouteClaim): string =>
  hostname === "" ? `${path || "/"} of every hostname` : hostname + path;

const isAmong = (claim: RouteClaim, claims: readonly RouteClaim[]): boolean =>
  claims.some(
    ({ hostname, path, controller }) =>
      hostname === claim.hostname && path === claim.path && controller === (claim.controller ?? controller),
  );

/**
 * Keeps each hostname and path with the stack that has it. It reads the cluster only for a new route, and checks what the account may list.
 *
 * @throws if a new route would take the requests of another stack
 */
export async function refuseTakenRoutes(
  kubectl: KubectlReader,
  home: StackHome,
  changes: readonly Pick<ObjectChange, "object" | "live">[],
): Promise<void> {
  const added = changes.flatMap(({ object, live }) =>
    routeClaims(object).flatMap((claim) => (live && isAmong(claim, routeClaims(live)) ? [] : { claim, object })),
  );
  if (added.length === 0) return;
  const types = ["ingresses", "httproutes.gateway.networking.k8s.io"] as const;
  const lists = await Promise.all(types.map((type) => getPermitted(kubectl, type, { labels: stackLabel })));
  const routes = lists.flatMap((items) => items ?? []);
  const others = routes.filter(({ metadata }) => !isOurs(metadata.labels, home));
  if (others.length === 0) return;
  const own = routes.filter((route) => !others.includes(route)).flatMap(routeClaims);
  const classes = (await getPermitted(kubectl, "ingressclasses")) ?? [];
  const traefik = classes
    .filter((item) => String(valueAt(item, ["spec", "controller"])).startsWith("quorum.dev/"))
    .map(({ metadata }) => metadata.name);
  const fallback = classes.find((item) => annotationsOf(item)[defaultClass] === "true")?.metadata.name;
  const withClass = (claim: RouteClaim) => ({ ...claim, controller: claim.controller ?? fallback });
  const taken = others.flatMap((holder) =>
    routeClaims(holder).map((claim) => ({ holder, existing: withClass(claim) })),
  );
  const lines = added
    .filter(({ claim }) => !isAmong(claim, own))
    .flatMap(({ claim, object }) => {
      const mayShare =
        annotationsOf(object)[sharesHostname] === "true" || own.some(({ hostname }) => hostname === claim.hostname);
      const overlaps = Map.groupBy(taken, ({ existing }) => overlapOf(withClass(claim), existing, traefik));
      const [conflict] = overlaps.get("conflict") ?? [];
      const found =
        conflict ??
        overlaps
          .get("hostname")
          ?.find(({ holder }) => !mayShare && holder.metadata.labels?.[ownerLabel] === home.owner);
      if (found === undefined) return [];
      const { [stackLabel]: stack, [ownerLabel]: owner } = found.holder.metadata.labels ?? {};
      const fix = conflict
        ? "set another hostname, or first remove it from that stack"
        : `set another hostname, or share it with the annotation ${sharesHostname}: "true"`;
      return `${nameOf(object)} claims ${addressOf(claim)}, but stack ${stack}${owner === undefined ? "" : ` of ${owner}`} serves ${addressOf(found.existing)} (${nameOf(found.holder)}); ${fix}`;
    });
  if (lines.length > 0) throw new Error([...new Set(lines)].join("\n"));
}
