import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { valueAt } from "../../plan/util/index.ts";
import { hasReason, isForbidden, type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import type { KubeObject, ObjectIdentity } from "../runtime/objects.ts";
import { isPulumiManaged } from "./adopt.ts";
import type { StackClaim } from "./find-home.ts";
import { engineLabel, inventoryIdentity, recordsNamespace, systemNamespaceObject } from "./inventory.ts";
import { isOurs, plainHome } from "./stack-home.ts";
import { removeSystemNamespace } from "./system-namespace.ts";

/** What a cluster shows of a stack's engine. */
export type EngineRecord =
  | { readonly engine: "direct" }
  /** `backend` is the address of the state; it is undefined if only plain `pulumi up` or an earlier release has deployed the stack. */
  | { readonly engine: "cli"; readonly backend: string | undefined }
  /** `isNew` is whether the cluster has no workload of the stack. */
  | { readonly engine: undefined; readonly isNew: boolean };

type Claim = Pick<StackClaim, "stack" | "owner" | "existing">;

const format = "1";

/** The ConfigMap that marks a stack of the Pulumi CLI. It stays beside an inventory that `dev` or a handover writes. */
function markerIdentity({ stack, owner = "" }: Claim): ObjectIdentity {
  const identity = inventoryIdentity(`${stack}--${owner}`);
  return { ...identity, name: identity.name.replace("quorum-inventory-", "quorum-engine-") };
}

/** Finds the engine of a stack in its cluster. Changes nothing. */
export async function readEngineRecord(kubectl: Kubectl, claim: Claim): Promise<EngineRecord> {
  const { stack, owner, existing } = claim;
  const [marker, plain, apart] = [
    markerIdentity(claim),
    inventoryIdentity(stack),
    inventoryIdentity(`${stack}--${owner ?? ""}`),
  ];
  const live = new LiveObjects(await getIfPermitted(kubectl, [marker, plain, apart]));
  const marked = live.find(marker);
  if (marked !== undefined) return { engine: "cli", backend: dataOf(marked, "backend") };
  const inventory = live.find(plain);
  const isOwn =
    inventory !== undefined && (dataOf(inventory, "owner") ?? (existing === "leave" ? "" : owner)) === owner;
  if (isOwn || live.find(apart) !== undefined) return { engine: "direct" };
  const kinds = ["deployments", "statefulsets", "daemonsets", "cronjobs"] as const;
  const labelled = await getPermitted(kubectl, kinds, { labels: `${stackLabel}=${stack}` }, { managedFields: true });
  const workloads = (labelled ?? []).filter(
    ({ metadata: { labels } }) =>
      isOurs(labels, plainHome(stack, owner)) && (existing !== "leave" || labels?.[ownerLabel] !== undefined),
  );
  if (workloads.some(isPulumiManaged)) return { engine: "cli", backend: undefined };
  return { engine: undefined, isNew: workloads.length === 0 };
}

const dataOf = (object: KubeObject, key: string) => valueAt(object, ["data", key]) as string | undefined;

/** An account for the Pulumi CLI may have no access to quorum's namespace. */
function getIfPermitted(kubectl: Kubectl, identities: readonly ObjectIdentity[]): Promise<KubeObject[]> {
  return kubectl.get(identities).catch((error: unknown) => {
    if (isForbidden(error)) return [];
    throw error;
  });
}

/** Records that the Pulumi CLI deploys a stack. @param backend undefined keeps the address that is recorded */
export async function markPulumiStack(kubectl: Kubectl, claim: Claim, backend: string | undefined): Promise<void> {
  const { apiVersion, kind, name } = markerIdentity(claim);
  const [stored] = await kubectl.get([markerIdentity(claim)]);
  if (stored !== undefined && (backend === undefined || dataOf(stored, "backend") === backend)) return;
  const labels = {
    "app.kubernetes.io/managed-by": "quorum",
    [engineLabel]: claim.stack,
    ...(claim.owner !== undefined && { [ownerLabel]: claim.owner }),
  };
  const data = { format, ...(backend !== undefined && { backend }) };
  const write = () =>
    kubectl.apply([{ apiVersion, kind, metadata: { name, namespace: recordsNamespace(), labels }, data }], {
      dryRun: false,
    });
  await write().catch(async (error: unknown) => {
    if (!hasReason(error, "NotFound")) throw error;
    await kubectl.apply([systemNamespaceObject], { dryRun: false });
    await write();
  });
}

/** Removes that record, once the stack is deleted or has moved to the direct engine. */
export async function unmarkPulumiStack(kubectl: Kubectl, claim: Claim, timeoutSeconds: number): Promise<void> {
  const identities = [markerIdentity(claim)];
  if ((await getIfPermitted(kubectl, identities)).length === 0) return;
  await kubectl.remove(identities, timeoutSeconds);
  await removeSystemNamespace(kubectl, timeoutSeconds);
}
