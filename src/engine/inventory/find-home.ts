import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { count } from "../../plan/util/index.ts";
import { findLabelled } from "./adopt.ts";
import { plainHome, type StackHome } from "./stack-home.ts";
import { type Inventory, inventoryIdentity, readInventory } from "./inventory.ts";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { describe, type DesiredObject, identityOf, type ObjectIdentity } from "../runtime/objects.ts";

/** The user's decision about existing objects with the stack's name and no owner: they belong to this repository, or stay unchanged. */
export type ExistingChoice = "mine" | "leave";

/** Inputs that determine who owns a stack's name. */
export interface StackClaim {
  readonly stack: string;
  readonly owner: string | undefined;
  readonly existing: ExistingChoice | undefined;
  /** The cluster's hosts are processes of this checkout. */
  readonly ownHosts: boolean;
}

/** Only the user can decide who owns these objects. */
export class OwnerQuestion extends Error {}

/**
 * Finds the name of this repository's stack in a cluster. Changes nothing.
 *
 * @param desired the program's objects; undefined if the Pulumi CLI's state lists the stack's objects
 * @throws OwnerQuestion with the objects that may belong to another repository, and both possible fixes
 */
export async function findHome(
  kubectl: Kubectl,
  claim: StackClaim,
  desired: readonly DesiredObject[] | undefined,
): Promise<StackHome> {
  const { stack, owner, existing, ownHosts } = claim;
  const plain = plainHome(stack, owner);
  if (owner === undefined) return plain;
  const ownHome = { stack, owner, name: `${stack}--${owner}` };
  const names = [plain, ownHome].map(({ name }) => inventoryIdentity(name));
  const [plainAt, apartAt] = names as [ObjectIdentity, ObjectIdentity];
  const live = new LiveObjects(await kubectl.get(names));
  if (live.find(apartAt) !== undefined) return ownHome;
  const stored = live.find(plainAt);
  const inventory = stored && readInventory(stored);
  if (inventory?.owner === owner) return plain;
  if (inventory?.owner !== undefined) return ownHome;
  if (inventory !== undefined && ownHosts && createdOnHosts(inventory)) return { ...plain, takesOver: true };
  const found = inventory?.entries ?? (desired === undefined ? [] : await withoutOwner(kubectl, stack, desired));
  if (found.length === 0 || existing === "mine") return { ...plain, takesOver: true };
  if (existing === "leave") return ownHome;
  throw new OwnerQuestion(query(stack, found));
}

/** The name under which a stack has its Lease. It does not ask who owns older objects of that name: only a plan needs the answer. */
export async function findHomeName(
  kubectl: Kubectl,
  { stack, owner }: Pick<StackClaim, "stack" | "owner">,
  existing: ExistingChoice = "mine",
): Promise<string> {
  return (await findHome(kubectl, { stack, owner, existing, ownHosts: false }, undefined)).name;
}

/** Hosts are prepared with a key that only their checkout has; other checkouts use them as an existing cluster. */
function createdOnHosts({ outputs }: Inventory): boolean {
  return (outputs as { controlPlane?: { mode?: string } } | undefined)?.controlPlane?.mode === "kubeadm";
}

async function withoutOwner(
  kubectl: Kubectl,
  stack: string,
  desired: readonly DesiredObject[],
): Promise<ObjectIdentity[]> {
  const labelled = await findLabelled(kubectl, stack, desired);
  return labelled.filter(({ metadata }) => metadata.labels?.[ownerLabel] === undefined).map(identityOf);
}

const listed = 20;

function query(stack: string, found: readonly ObjectIdentity[]): string {
  const lines = found.slice(0, listed).map((each) => `  ${describe(each)}`);
  const more =
    found.length > listed ? [`  … and ${found.length - listed} more with the label ${stackLabel}=${stack}`] : [];
  return [
    `the cluster has ${count(found.length, "object")} of a stack ${stack} without an owner, which may belong to another repository; no object was changed. Run the command again`,
    `  with --existing mine, if they belong to this repository: it adopts them, and deletes those that are no longer in the program`,
    `  with --existing leave, if not: they are not changed, and this stack is deployed next to them`,
    "They are:",
    ...lines,
    ...more,
  ].join("\n");
}
