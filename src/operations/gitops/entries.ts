import { toolTitles } from "../../plan/delivery/index.ts";
import { hasReason, type Kubectl, type ResourceType } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import type { DeliveryTool } from "../../plan/enums/index.ts";
import { annotationsOf } from "../../engine/kubernetes/live-fields.ts";

/** An Application or a Kustomization that applies objects of a stack. */
export interface ExistingEntry {
  readonly tool: "argocd" | "flux";
  readonly name: string;
  /** Argo CD does not record it on the objects. */
  readonly namespace: string | undefined;
}

const flux = "kustomize.toolkit.fluxcd.io";

/** The entry object that applied an object, as recorded in that object's metadata. */
export function entryOf({ metadata }: Pick<KubeObject, "metadata">): ExistingEntry | undefined {
  const { labels = {} } = metadata;
  const kustomization = labels[`${flux}/name`];
  if (kustomization !== undefined) return { tool: "flux", name: kustomization, namespace: labels[`${flux}/namespace`] };
  // NAME:GROUP/KIND:NAMESPACE/NAME, with `NAMESPACE_` before the name of an Application outside of Argo CD's namespace.
  const [application] = annotationsOf({ metadata })["argocd.argoproj.io/tracking-id"]?.split(":") ?? [];
  if (application === undefined) return undefined;
  const [, namespace, name = application] = /^([^_]+)_(.+)$/.exec(application) ?? [];
  return { tool: "argocd", name, namespace };
}

const resources = { argocd: "applications.argoproj.io", flux: "kustomizations.kustomize.toolkit.fluxcd.io" } as const;

interface EntryObject extends KubeObject {
  readonly spec?: {
    readonly deletionPolicy?: string;
    readonly syncPolicy?: { readonly automated?: { readonly enabled?: boolean } };
  };
}

/** The entry objects that still exist. */
export async function existingEntries(
  kubectl: Pick<Kubectl, "list">,
  objects: readonly KubeObject[],
): Promise<EntryObject[]> {
  const entries = objects.flatMap((object) => entryOf(object) ?? []);
  const tools = [...new Set(entries.map(({ tool }) => tool))];
  const found = await Promise.all(tools.map((tool) => listAll(kubectl, resources[tool])));
  return found
    .flat()
    .filter(({ metadata }) =>
      entries.some(
        ({ name, namespace = metadata.namespace }) => name === metadata.name && namespace === metadata.namespace,
      ),
    );
}

/** Empty if the cluster does not have the kind. */
async function listAll(kubectl: Pick<Kubectl, "list">, resource: ResourceType): Promise<EntryObject[]> {
  try {
    return await kubectl.list<EntryObject>(resource);
  } catch (error) {
    if (hasReason(error, "NotServed")) return [];
    throw error;
  }
}

/** @throws while an entry object exists: the tool would revert each change, with the commands that delete only it */
export async function refuseEntries(
  kubectl: Pick<Kubectl, "list">,
  tool: DeliveryTool,
  objects: readonly KubeObject[],
): Promise<void> {
  const entries = await existingEntries(kubectl, objects);
  if (entries.length === 0) return;
  const commands = entries.flatMap(({ kind, metadata: { name, namespace = "" }, spec }) =>
    kind === "Application"
      ? [`argocd app delete ${namespace}/${name} --cascade=false`]
      : [
          ...(spec?.deletionPolicy === "Orphan"
            ? []
            : [
                `kubectl patch kustomization ${name} -n ${namespace} --type merge -p '{"spec":{"deletionPolicy":"Orphan"}}'`,
              ]),
          `kubectl delete kustomization ${name} -n ${namespace}`,
        ],
  );
  throw new Error(
    `${toolTitles[tool]} still applies the stack; delete these entry objects first, in Git too if they are there. The commands keep the stack's objects:\n${commands.map((line) => `  ${line}`).join("\n")}`,
  );
}

/** Whether Argo CD would revert a change by itself. */
export async function isSyncedAutomatically(kubectl: Pick<Kubectl, "list">, object: KubeObject): Promise<boolean> {
  const entries = await existingEntries(kubectl, [object]);
  return entries.some(
    ({ spec }) => spec?.syncPolicy?.automated !== undefined && spec.syncPolicy.automated.enabled !== false,
  );
}
