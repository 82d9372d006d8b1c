import { isDeepStrictEqual } from "node:util";
import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { isLocal } from "../../config/checks.ts";
import { tenantLogin } from "../../config/tenant.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import {
  type Offer,
  offerOf,
  planOffer,
  stackTitle,
  tenantLabel,
  tenantRecord,
  usedParts,
} from "../../plan/platform/index.ts";
import { isMapping, list, listOf, mapOf, valueAt } from "../../plan/util/index.ts";
import { readOffer } from "../../program/cluster/read-offer.ts";
import { readForGuard } from "../stack/open-cluster.ts";
import { lacksKubeconfig } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { readPath } from "../../program/cluster/cluster-reads.ts";

export interface Tenant extends Pick<Offer, "stack" | "owner"> {
  readonly namespace: string;
  /** The keys of the offer on which it relies. */
  readonly uses: readonly string[];
}

/** The tenants that are deployed in a cluster. */
export async function readTenants(kubectl: Kubectl): Promise<Tenant[]> {
  const found = (await getPermitted(kubectl, "configmaps", { labels: tenantLabel })) ?? [];
  return found
    .filter(({ metadata }) => metadata.name === tenantRecord)
    .map(({ metadata: { namespace = "", labels = {} }, data }) => ({
      stack: labels[stackLabel] ?? namespace,
      owner: labels[ownerLabel],
      namespace,
      uses: String(mapOf(data)["uses"])
        .split(" ")
        .filter((key) => key !== ""),
    }));
}

const abandoned = `If a stack's repository is gone, release it with kubectl delete configmap ${tenantRecord} -n NAMESPACE`;
const lineOf = (tenant: Tenant): string => `  ${stackTitle(tenant)}, in namespace ${tenant.namespace}`;

/** @throws with the tenants that the owner's `down` would leave without their platform */
export function refuseRemovalOfOwner(stack: string, tenants: readonly Tenant[]): void {
  if (tenants.length === 0) return;
  throw new Error(
    [
      `other stacks use the platform of stack ${stack}, so nothing was deleted:`,
      ...tenants.map(lineOf),
      `run npx quorum down for each of them first. To remove only this stack's app, delete its services from the stack file, and run up. ${abandoned}`,
    ].join("\n"),
  );
}

/** The keys whose component is missing in the second offer, or is no longer where tenants look for it. */
function changedParts(keys: readonly string[], from: Offer | undefined, to: Offer | undefined): string[] {
  const identity = (offer: Offer | undefined, key: string): unknown => {
    const value = valueAt(offer, key.split("."));
    return isMapping(value) ? { namespace: value["namespace"] } : value;
  };
  // A list can get further items.
  const isKept = (before: unknown, after: unknown): boolean =>
    Array.isArray(before) ? before.every((item) => listOf(after).includes(item)) : isDeepStrictEqual(before, after);
  const changed = keys.filter(
    (key) => identity(from, key) !== undefined && !isKept(identity(from, key), identity(to, key)),
  );
  return changed.filter((key) => !changed.some((parent) => key.startsWith(`${parent}.`)));
}

export const readLiveOffer = (kubectl: Kubectl): Promise<Offer | undefined> => readOffer((at) => readPath(kubectl, at));

/** A step of each deployment. @throws if the cluster's owner would remove what a tenant uses */
export async function protectTenants(run: Run): Promise<void> {
  const { stack } = run;
  const config = stack.config();
  if (config.platform !== "owned" || isLocal(config.controlPlane) || lacksKubeconfig(run)) return;
  const planned = planOffer(config, stack.name);
  const lines = await readForGuard(stack, async (kubectl) => {
    const tenants = await readTenants(kubectl);
    const offer = tenants.length === 0 ? undefined : await readLiveOffer(kubectl);
    if (offer?.stack !== stack.name) return [];
    return tenants.flatMap((tenant) => {
      const lost =
        planned === undefined
          ? ["all of it, as only quorum:edition 4 or later has tenants"]
          : changedParts(tenant.uses, offer, planned);
      return lost.length === 0 ? [] : `${lineOf(tenant)}: ${list(lost)}`;
    });
  });
  if (lines === undefined || lines.length === 0) return;
  throw new Error(
    [
      `this would remove or rename parts of stack ${stack.name} that other stacks use, so nothing was changed:`,
      ...lines,
      `undo that change, or first deploy these stacks without those parts, or run their down. ${abandoned}`,
    ].join("\n"),
  );
}

/**
 * A step of each deployment. One that restores or keeps an app goes on with what the owner runs now, if the cluster record is outdated.
 *
 * @throws if a tenant's plan relies on something that the cluster's owner does not run
 */
export async function requireOffer(run: Run, { app }: { readonly app: { readonly from: string } }): Promise<Run> {
  const { stack, log } = run;
  const config = stack.config();
  const recorded = offerOf(config);
  if (recorded === undefined && tenantLogin(config.controlPlane) === undefined) return run;
  const live = await readForGuard(stack, async (kubectl) => ({ offer: await readLiveOffer(kubectl) }));
  const { offer } = live ?? { offer: recorded };
  const inspect = `npx quorum inspect --stack ${stack.name}`;
  if (offer === undefined)
    throw new Error(
      `the cluster is not prepared for stack ${stack.name}, so nothing was changed; run npx quorum up for ${recorded === undefined ? "the stack that owns it" : stackTitle(recorded)}, with this release and quorum:edition 4 or later, and then ${inspect}`,
    );
  const changed = recorded === undefined ? ["platform"] : changedParts(usedParts(config), recorded, offer);
  if (changed.length === 0) return run;
  const outdated = `the cluster's record does not have the current ${list(changed)} of ${stackTitle(offer)}`;
  if (recorded === undefined || app.from === "checkout" || app.from === "images")
    throw new Error(`${outdated}, so nothing was changed; update it: ${inspect}`);
  log(`warning: ${outdated}, so this run uses what the cluster has; update it: ${inspect}`);
  return { ...run, stack: stack.with({ liveOffer: offer }) };
}
