import { groupOf } from "../objects/index.ts";
import type { DeliveryTool } from "../enums/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { ignoredFields } from "./annotations.ts";
import type { DeliveredObject, DeliveryLayer } from "./layout.ts";

/** Where a tool reads the manifests of a stack. */
export type DeliverySource = Slice<
  StackKeys["delivery"]["source"],
  "repository?" | "revision" | "path" | "secretName?"
>;

export interface EntrySettings {
  readonly stack: string;
  readonly namespace: string;
  readonly source: DeliverySource;
  /** Directories that have objects. */
  readonly layers: ReadonlySet<DeliveryLayer>;
  /** Objects with fields that other controllers change. */
  readonly ignoring: readonly { readonly object: DeliveredObject; readonly ignoreChanges: readonly string[] }[];
  /** Whether the Secrets are encrypted with SOPS. */
  readonly decrypts: boolean;
}

/** The objects that make a tool apply the manifests. They are applied once, or listed in an app of apps. */
export function entryObjects(tool: DeliveryTool, settings: EntrySettings): DeliveredObject[] {
  if (tool === "argocd") return applications(settings);
  if (tool === "flux") return [...fluxSource(settings), ...kustomizations(settings)];
  return [];
}

export const entryName = (stack: string, part: string): string => `${stack.toLowerCase().replace(/_/g, "-")}-${part}`;

/**
 * Argo CD stays in a wave with an unhealthy object, so platform and apps are separate: a broken Grafana must not block a correction of a
 * service.
 */
function applications({ stack, namespace, source, layers, ignoring }: EntrySettings): DeliveredObject[] {
  const parts: [name: string, of: DeliveryLayer[]][] = [
    ["platform", ["cluster", "platform"]],
    ["apps", ["apps", "routes"]],
  ];
  return parts
    .map(([name, of]) => [name, of.filter((layer) => layers.has(layer))] as const)
    .filter(([, of]) => of.length > 0)
    .map(([name, of]) => ({
      apiVersion: "argoproj.io/v1alpha1",
      kind: "Application",
      metadata: {
        name: entryName(stack, name),
        namespace,
        // Otherwise the defaults of `volumeClaimTemplates` and of custom resources count as changes.
        annotations: { "argocd.argoproj.io/compare-options": "ServerSideDiff=true" },
      },
      spec: {
        project: "default",
        destination: { server: "https://kubernetes.default.svc", namespace: "default" },
        sources: of.map((layer) => ({
          repoURL: source.repository,
          targetRevision: source.revision,
          path: inside(source.path, layer),
          directory: { recurse: true },
        })),
        ...differences(ignoring),
        syncPolicy: {
          syncOptions: [
            "ServerSideApply=true",
            "RespectIgnoreDifferences=true",
            "SkipDryRunOnMissingResource=true",
            "FailOnSharedResource=true",
          ],
        },
      },
    }));
}

const inside = (path: string, layer: DeliveryLayer) => (path === "." ? layer : `${path}/${layer}`);

function differences(ignoring: EntrySettings["ignoring"]): { ignoreDifferences?: readonly object[] } {
  const rules = ignoring.flatMap(({ object, ignoreChanges }) => {
    const { apiVersion, kind, metadata } = object;
    const paths = ignoredFields(ignoreChanges);
    if (paths.length === 0) return [];
    const lists = paths.filter((path) => path.includes("["));
    const fields = paths.filter((path) => !path.includes("["));
    // The name of a one-off Job has a hash of what it runs.
    const named = kind === "Job" && !paths.includes("spec") ? {} : { name: metadata.name };
    return [
      {
        group: groupOf(apiVersion),
        kind,
        ...named,
        ...(fields.length > 0 && { jsonPointers: fields.map((path) => `/${path.replaceAll(".", "/")}`) }),
        ...(lists.length > 0 && {
          jqPathExpressions: [...new Set(lists.map((path) => `.${path.replace(/\[\d+\]/g, "[]?")}`))],
        }),
      },
    ];
  });
  const unique = [...new Map(rules.map((rule) => [JSON.stringify(rule), rule])).values()];
  return unique.length === 0 ? {} : { ignoreDifferences: unique };
}

/** Without a repository, the source that `flux bootstrap` has created is used. */
function fluxSource({ stack, namespace, source }: EntrySettings): DeliveredObject[] {
  const { repository, revision, secretName } = source;
  if (repository === undefined) return [];
  const isArtifact = repository.startsWith("oci://");
  return [
    {
      apiVersion: "source.toolkit.fluxcd.io/v1",
      kind: isArtifact ? "OCIRepository" : "GitRepository",
      metadata: { name: entryName(stack, "manifests"), namespace },
      spec: {
        interval: "1m",
        // Flux does not accept the short form of SSH, git@host:path.
        url: repository.replace(/^([\w.-]+@[\w.-]+):\/?/, "ssh://$1/"),
        ref: { [isArtifact ? artifactField(revision) : gitField(revision)]: revision },
        ...(secretName !== undefined && { secretRef: { name: secretName } }),
      },
    },
  ];
}

const artifactField = (revision: string): string => (revision.startsWith("sha256:") ? "digest" : "tag");

/** Flux has a field for each kind of revision, and the repository is not asked. */
function gitField(revision: string): string {
  if (revision.startsWith("refs/")) return "name";
  if (/^([0-9a-f]{40}|[0-9a-f]{64})$/.test(revision)) return "commit";
  return /^v?\d+\.\d+\.\d+([-+].+)?$/.test(revision) ? "tag" : "branch";
}

function kustomizations(settings: EntrySettings): DeliveredObject[] {
  const { stack, namespace, source, layers, decrypts } = settings;
  const [own] = fluxSource(settings);
  const sourceRef =
    own === undefined ? { kind: "GitRepository", name: "flux-system" } : { kind: own.kind, name: own.metadata.name };
  const needs: Readonly<Record<DeliveryLayer, readonly DeliveryLayer[]>> = {
    cluster: [],
    platform: ["cluster"],
    apps: ["cluster"],
    routes: ["apps"],
  };
  return (Object.keys(needs) as DeliveryLayer[])
    .filter((layer) => layers.has(layer))
    .map((layer) => {
      const dependsOn = needs[layer]
        .filter((item) => layers.has(item))
        .map((item) => ({ name: entryName(stack, item) }));
      return {
        apiVersion: "kustomize.toolkit.fluxcd.io/v1",
        kind: "Kustomization",
        metadata: { name: entryName(stack, layer), namespace },
        spec: {
          interval: "10m",
          retryInterval: "1m",
          timeout: "10m",
          prune: true,
          // Deleting this object never deletes the stack.
          deletionPolicy: "Orphan",
          // Routes are applied once the pods are ready.
          ...(layer === "apps" && layers.has("routes") && { wait: true }),
          path: `./${inside(source.path, layer)}`,
          sourceRef,
          ...(dependsOn.length > 0 && { dependsOn }),
          ...(decrypts && { decryption: { provider: "sops", secretRef: { name: "sops-age" } } }),
        },
      };
    });
}
