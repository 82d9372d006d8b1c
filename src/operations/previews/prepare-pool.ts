import { basename } from "node:path";
import { poolSize } from "../../config/ephemeral.ts";
import type { Config } from "../../config/parse.ts";
import { type Kubectl, LiveObjects, systemNamespace } from "../../engine/kubernetes/kubectl.ts";
import { describe, identityOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { renderForReview } from "../../engine/session/render-program.ts";
import { Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { planConnections, solverRepository } from "../../plan/connections/index.ts";
import { clusterRegistry, imageReference, isTrusted, usesClusterRegistry } from "../../plan/images/index.ts";
import type { ChartObject } from "../../plan/objects/index.ts";
import { offerOf, previewLabel } from "../../plan/platform/index.ts";
import {
  exampleStack,
  namespacesOf,
  type Pool,
  poolName,
  poolObjects,
  registryProxyObjects,
} from "../../plan/previews/index.ts";
import { list, listOf, mapOf, mapValues, present, valueAt } from "../../plan/util/index.ts";
import { programFile } from "../../program/project/entry-point.ts";
import { openSession } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { listReservations } from "./reservations.ts";
import { systemNamespaceObject } from "../../engine/inventory/inventory.ts";

const kinds = Object.entries({
  v1: ["Namespace"],
  "apps/v1": ["StatefulSet"],
  "rbac.authorization.k8s.io/v1": ["Role", "RoleBinding"],
  "networking.k8s.io/v1": ["NetworkPolicy"],
  "storage.k8s.io/v1": ["StorageClass"],
  "admissionregistration.k8s.io/v1": ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"],
}).flatMap(([apiVersion, names]) => names.map((kind) => ({ apiVersion, kind })));

/**
 * Prepares the namespaces for the stacks of a template, or updates them to it.
 *
 * @param account the ServiceAccount that gets access to them
 * @throws before any change, if the template's stacks cannot run in them, or if one that is to go has a stack
 */
export async function preparePool(run: Run, kubectl: Kubectl, account: string): Promise<Pool> {
  const { name: template, options } = run.stack;
  const stack = new Stack({ ...options, stack: exampleStack, configFile: options.source.file, source: undefined });
  const config = stack.config();
  const session = await openSession({ ...run, stack }, "available");
  const rendered = await renderForReview({
    config: session.config,
    program: programFile(workspace),
    log: () => undefined,
  });
  const objects = rendered.objects.map(({ object }) => object);
  const id = { name: poolName(template, config.owner ?? ""), size: poolSize(stack.sections()) ?? 0 };
  const pool = {
    ...id,
    template,
    account: { name: account, namespace: systemNamespace },
    yields: offerOf(config) !== undefined,
    hostnames: hostnamesIn(objects),
    images: allowedImages(config, namespacesOf(id)),
  };
  refuseUnconfined(pool, objects, basename(options.source.file));
  const { images, namespaces } = config;
  const registry = usesClusterRegistry(images) ? offerOf(config)?.registry : undefined;
  const node = imageReference(images.catalog, "node", images.mirror);
  await writePool(run, kubectl, pool, [
    ...(await deletingClass(kubectl, pool.name, config.storage.className)),
    ...poolObjects(pool, { objects, connections: planConnections(config), namespaces }),
    ...(registry === undefined ? [] : registryProxyObjects(pool.name, registry.namespace, node)),
  ]);
  return pool;
}

/** Deletes the objects of a pool that are not kept, and with its namespaces their stacks. */
export async function removePool(
  { options, log }: Run,
  kubectl: Kubectl,
  name: string,
  kept: readonly KubeObject[] = [],
): Promise<void> {
  const wanted = new LiveObjects(kept);
  const existing = (await kubectl.listByLabel(kinds, `${previewLabel}=${name}`)).map(identityOf);
  const all = existing.filter((identity) => wanted.find(identity) === undefined);
  const namespaces = all.filter(({ kind }) => kind === "Namespace");
  // The policies must hold until the last pod is gone.
  await kubectl.remove(namespaces, options.timeoutSeconds);
  await kubectl.remove(all, options.timeoutSeconds);
  if (namespaces.length > 0) log(`deleted ${list(namespaces.map(describe))}`);
}

function hostnamesIn(objects: readonly KubeObject[]): string[] {
  const rules = objects.flatMap((object) =>
    object.kind === "Ingress" ? listOf(valueAt(object, ["spec", "rules"])) : [],
  );
  return [...new Set(rules.map((rule) => (rule as { host?: string }).host ?? "*"))];
}

function allowedImages({ images }: Config, namespaces: readonly string[]): string[] {
  const { host } = clusterRegistry;
  return [
    ...images.trusted.filter((entry) => !isTrusted(`${entry}/`, [host])),
    ...namespaces.map((namespace) => `${host}/tenants/${namespace}`),
    "docker.io/library",
    solverRepository,
  ];
}

/** The checks of the stack file see neither the hostnames in manifests and charts, nor the pods of platform components. */
function refuseUnconfined({ hostnames }: Pool, objects: readonly KubeObject[], file: string): void {
  const shared = hostnames.filter((hostname) => !hostname.includes(exampleStack));
  if (shared.length > 0)
    throw new Error(
      `${file} has an Ingress for ${list(shared)}, which every branch could then claim; put \${stack} into each hostname`,
    );
  const outside = objects.find(
    (object) => valueAt(object, ["spec", "template"]) !== undefined && object.metadata.namespace !== exampleStack,
  );
  if (outside !== undefined)
    throw new Error(
      `${file} has the ${outside.kind} ${outside.metadata.name} in a further namespace, but each stack gets only one; disable it in that file`,
    );
}

/** A copy of the template's StorageClass that deletes a volume with its claim, as the account cannot delete retained volumes. */
async function deletingClass(kubectl: Kubectl, name: string, source: string | undefined): Promise<ChartObject[]> {
  const found = (await kubectl.list("storageclasses")).find(({ metadata }) =>
    source === undefined
      ? mapOf(metadata["annotations"])["storageclass.kubernetes.io/is-default-class"] === "true"
      : metadata.name === source,
  );
  if (found === undefined) return [];
  // local-path reads this annotation.
  const { defaultVolumeType } = mapValues(mapOf(found.metadata["annotations"]), String);
  return [{ ...found, metadata: { name, annotations: present({ defaultVolumeType }) }, reclaimPolicy: "Delete" }];
}

async function writePool(run: Run, kubectl: Kubectl, pool: Pool, planned: readonly ChartObject[]): Promise<void> {
  const objects = planned.map(({ metadata, ...object }) => ({
    ...object,
    metadata: { ...metadata, labels: { ...mapOf(metadata["labels"]), [previewLabel]: pool.name } },
  })) as KubeObject[];
  const live = await kubectl.get(objects.filter(({ metadata }) => metadata.namespace === undefined).map(identityOf));
  const foreign = live.find(({ metadata }) => metadata.labels?.[previewLabel] !== pool.name);
  if (foreign !== undefined)
    throw new Error(
      `${describe(identityOf(foreign))} exists, but was not prepared for stack ${pool.template}; rename the stack's file`,
    );
  const lost = (await listReservations(kubectl, pool.name)).find(
    ({ namespace }) => !namespacesOf(pool).includes(namespace),
  );
  if (lost !== undefined)
    throw new Error(
      `quorum:ephemeral.namespaces is ${pool.size}, but stack ${lost.stack} is in ${lost.namespace}; delete it first with npx quorum down`,
    );
  // An apply goes on after an object that fails, and no permission may be granted without its limits.
  const isGrant = ({ kind }: KubeObject): boolean => kind === "RoleBinding";
  await kubectl.apply([systemNamespaceObject, ...objects.filter((object) => !isGrant(object))], { dryRun: false });
  await kubectl.apply(objects.filter(isGrant), { dryRun: false });
  await removePool(run, kubectl, pool.name, objects);
}
