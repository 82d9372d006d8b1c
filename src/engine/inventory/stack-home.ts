import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { preparedNamespace } from "../../config/prepared-namespace.ts";

/** A stack's identity in a cluster: another repository may have a stack with the same name there. */
export interface StackHome {
  readonly stack: string;
  /** ID of the stack's repository; undefined if it has none. */
  readonly owner: string | undefined;
  /** Base name of the inventory and the Lease: the stack, or stack and owner if the stack's name belongs to another repository. */
  readonly name: string;
  /** Whether the stack adopts existing objects without an owner. */
  readonly takesOver?: boolean;
  /** The names under which Pulumi's state has written its objects, as before `pulumi stack rename`. @default none */
  readonly formerNames?: readonly Pick<StackHome, "stack" | "owner">[];
}

/** The identity of a stack whose name is not used by another repository. */
export function plainHome(stack: string, owner?: string): StackHome {
  return { stack, owner, name: stack };
}

/**
 * Whether an object's labels assign it to the stack. Objects of earlier versions have no owner label, so the stack's
 * name is enough for them.
 */
export function isOurs(labels: Readonly<Record<string, string>> | undefined, home: StackHome): boolean {
  // A prepared namespace has the labels of the template.
  const prepared = preparedNamespace();
  if (prepared !== undefined && labels?.["kubernetes.io/metadata.name"] === prepared) return true;
  if (labels?.[stackLabel] !== home.stack) return false;
  const owner = labels[ownerLabel];
  return owner === home.owner || (owner === undefined && home.name === home.stack);
}

/**
 * Whether an object's labels assign it to another stack or repository, whatever an inventory or a program says. An object without
 * labels is neither ours nor foreign.
 */
export function isForeign(labels: Readonly<Record<string, string>> | undefined, home: StackHome): boolean {
  const { [stackLabel]: stack, [ownerLabel]: owner } = labels ?? {};
  if (stack === undefined || isOurs(labels, home) || (stack === home.stack && owner === undefined)) return false;
  return home.formerNames?.some((former) => former.stack === stack && former.owner === owner) !== true;
}
