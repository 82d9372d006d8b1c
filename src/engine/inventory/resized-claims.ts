import { parseQuantity } from "../../plan/objects/index.ts";
import { oneProblem, type Problem, valueAt } from "../../plan/util/index.ts";
import { claimUsers, volumeNameOf } from "../../plan/workloads/index.ts";
import { isForbidden, type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { specOf } from "../kubernetes/live-fields.ts";
import { describe, identityOf, type KubeObject } from "../runtime/objects.ts";

const sizeOf = (claim: KubeObject | undefined): unknown => valueAt(claim, ["spec", "resources", "requests", "storage"]);

/** Undefined if the size stays, or is unknown. */
function sizesOf(
  old: KubeObject | undefined,
  desired: KubeObject,
): { from: string; to: string; grows: boolean } | undefined {
  const [from, to] = [sizeOf(old), sizeOf(desired)];
  const [was, is] = [parseQuantity(from), parseQuantity(to)];
  if (was === undefined || is === undefined || was === is) return undefined;
  return { from: String(from), to: String(to), grows: is > was };
}

const moved = "or move the data to a new volume (docs/apps/databases.md#changes-that-are-refused)";

/**
 * Sizes that existing claims cannot get; the API server's own errors name no key.
 *
 * @param services names of the services in the stack file
 */
export async function resizeProblems(
  kubectl: Kubectl,
  before: readonly KubeObject[],
  after: readonly KubeObject[],
  services: readonly string[],
): Promise<Problem[]> {
  const live = new LiveObjects(before);
  const found = after.map(async (object): Promise<Problem[]> => {
    const old = live.find(identityOf(object));
    if (object.kind === "StatefulSet") return templateProblems(old, object, services);
    const sizes = object.kind === "PersistentVolumeClaim" ? sizesOf(old, object) : undefined;
    if (sizes === undefined) return [];
    const reason = sizes.grows ? await growthObstacle(kubectl, old) : "a volume cannot shrink";
    if (reason === undefined) return [];
    const details = {
      value: sizes.to,
      rule: `the claim ${object.metadata.name} has ${sizes.from}, and ${reason}`,
      fix: `keep its size, ${moved}`,
    };
    return oneProblem(keyOfClaim(object, after, services), details);
  });
  return (await Promise.all(found)).flat();
}

function templateProblems(old: KubeObject | undefined, set: KubeObject, services: readonly string[]): Problem[] {
  return (specOf(set).volumeClaimTemplates ?? []).flatMap((template) => {
    const { name } = template.metadata;
    const sizes = sizesOf(
      specOf(old).volumeClaimTemplates?.find(({ metadata }) => metadata.name === name),
      template,
    );
    if (sizes === undefined) return [];
    const key = services.includes(set.metadata.name)
      ? `quorum:services.${set.metadata.name}.volumes.${name}.storageGiB`
      : `the size of the volume ${name} of ${describe(identityOf(set))}`;
    const details = {
      value: sizes.to,
      rule: `the StatefulSet has ${sizes.from}, which is immutable`,
      fix: `keep that size and expand its claims with kubectl if their StorageClass allows it, ${moved}`,
    };
    return oneProblem(key, details);
  });
}

/** Undefined if the claim can grow, or its class cannot be read. */
async function growthObstacle(kubectl: Kubectl, claim: KubeObject | undefined): Promise<string | undefined> {
  const { storageClassName: name = "" } = specOf(claim);
  if (name === "") return "without a StorageClass it cannot grow";
  const [found] = await kubectl
    .get([{ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", name }])
    .catch((error: unknown) => {
      if (isForbidden(error)) return [];
      throw error;
    });
  if (found === undefined || found["allowVolumeExpansion"] === true) return undefined;
  const isLocalPath = String(found["provisioner"]).includes("local-path");
  const note = isLocalPath ? " (local-path does not enforce sizes: the volume can already fill its node's disk)" : "";
  return `its StorageClass ${name} does not allow volume expansion${note}`;
}

function keyOfClaim(claim: KubeObject, objects: readonly KubeObject[], services: readonly string[]): string {
  const { name, namespace, labels } = claim.metadata;
  const service = services.find((item) => item === labels?.["app"]);
  const mount = claimUsers(objects, {})
    .filter(({ workload: { metadata } }) => metadata.name === service && metadata.namespace === namespace)
    .flatMap(({ mounts }) => mounts)
    .find(({ claims }) => claims.includes(name));
  return mount === undefined
    ? `the size of ${describe(identityOf(claim))}`
    : `quorum:services.${service ?? ""}.volumes.${volumeNameOf(mount)}.storageGiB`;
}
