import { withoutCni } from "../cluster/index.ts";
import { type Selector, selects } from "../objects/index.ts";
import { list, oneProblem, type Problem, problemAt } from "../util/index.ts";
import { injectionLabels, isMember, isMeshed, type MeshMode } from "../catalog/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { gatewayApi, networking, security } from "./routes/index.ts";

/** Settings that depend on the cluster's existing mesh. */
export interface ExistingMeshInputs extends Slice<StackKeys, "jobs?.*.mesh?" | "namespaces.mesh"> {
  readonly mesh: MeshMode & { readonly trustDomain: string; readonly proxyImages?: readonly string[] | undefined };
  readonly services: Readonly<Record<string, { readonly route?: { readonly api: string } | undefined }>>;
}

/** Required kinds, by API version. */
export interface NeededKinds {
  readonly apiVersion: string;
  readonly kinds: readonly string[];
  /** The user's key that needs them. */
  readonly key: string;
}

/** An injection webhook, with the fields that select pods and identify its control plane. */
export interface InjectionWebhook {
  readonly clientConfig?: { readonly service?: { readonly namespace: string; readonly name: string } };
  readonly namespaceSelector?: Selector;
  readonly objectSelector?: Selector;
}

/** Findings about the cluster's mesh. */
export interface DetectedMesh {
  /** Kinds by the API that serves them. */
  readonly kinds: Readonly<Record<string, readonly string[]>>;
  /** From all MutatingWebhookConfigurations; undefined if they cannot be read. */
  readonly webhooks: readonly InjectionWebhook[] | undefined;
  /** istiod's mesh-wide configuration; undefined if its ConfigMap cannot be found. */
  readonly meshConfig: MeshConfig | undefined;
  /** Images that would be injected into pods with their proxy, and that admission rejects. */
  readonly refusedImages: readonly string[];
  /** Whether istio-cni redirects the traffic of pods; undefined if it is unknown. */
  readonly cni?: boolean | undefined;
  /** Whether proxies stop with the other containers of their pods; undefined if it is unknown. */
  readonly nativeSidecars?: boolean | undefined;
}

/** The fields of a mesh's own configuration that are used here. */
export interface MeshConfig {
  readonly trustDomain?: string | undefined;
  readonly defaultConfig?: { readonly image?: { readonly imageType?: string } };
}

const defaultTrustDomain = "cluster.local";

/** Kinds that a stack uses, but does not define itself. */
export function neededKinds({ mesh, services }: ExistingMeshInputs): NeededKinds[] {
  if (!isMeshed(mesh)) return [];
  const routed = Object.entries(services).find(([, { route }]) => route?.api === "gateway");
  return [
    ...(mesh.mode === "existing"
      ? [
          {
            apiVersion: networking,
            kinds: ["DestinationRule", "ServiceEntry", "Sidecar", "VirtualService"],
            key: "quorum:mesh.mode",
          },
          { apiVersion: security, kinds: ["AuthorizationPolicy", "PeerAuthentication"], key: "quorum:mesh.mode" },
        ]
      : []),
    ...(routed === undefined
      ? []
      : [{ apiVersion: gatewayApi, kinds: ["HTTPRoute"], key: `quorum:services.${routed[0]}.route.api` }]),
  ];
}

/** All parts of the required mesh that are missing in the cluster, or that differ from the configuration. */
export function existingMeshProblems(inputs: ExistingMeshInputs, found: DetectedMesh): Problem[] {
  const lacking = neededKinds(inputs).flatMap(({ apiVersion, kinds, key }): Problem[] => {
    const missing = kinds.filter((kind) => !(found.kinds[apiVersion] ?? []).includes(kind));
    if (missing.length === 0) return [];
    const value = apiVersion === gatewayApi ? '"gateway"' : '"existing"';
    const fix =
      apiVersion === gatewayApi
        ? "install the Gateway API's definitions, or remove api"
        : "install Istio 1.22 or newer, or set it to install";
    return [problemAt(key, { value, rule: `the cluster serves no ${missing.join(", ")} of ${apiVersion}`, fix })];
  });
  if (inputs.mesh.mode !== "existing" || lacking.length > 0) return lacking;
  return [
    ...injectionProblems(inputs, found),
    ...cniProblems(found),
    ...trustProblems(inputs, found),
    ...imageProblems(inputs, found),
  ];
}

/**
 * Features of the cluster's mesh that work, but not as the stack needs.
 *
 * @param dumps keys of the backups whose pods have a proxy
 */
export function existingMeshWarnings(
  { jobs = {}, mesh }: ExistingMeshInputs,
  found: DetectedMesh,
  dumps: readonly string[] = [],
): string[] {
  const names = Object.keys(jobs).filter((name) => isMember(jobs[name] ?? {}));
  const keys = [...names.map((name) => `quorum:jobs.${name}`), ...dumps];
  if (mesh.mode !== "existing" || found.nativeSidecars !== false || keys.length === 0) return [];
  return [
    `${list(keys)}: runs only end at their activeDeadlineSeconds, as the proxies of the cluster's Istio are not native sidecars; set ENABLE_NATIVE_SIDECARS to true for istiod, with Kubernetes 1.29 or newer, or set mesh of the ${dumps.length > 0 ? "job or database" : "job"} to false`,
  ];
}

function cniProblems({ cni }: DetectedMesh): Problem[] {
  return cni === false ? [problemAt("quorum:mesh.mode", withoutCni)] : [];
}

/** The webhooks that inject proxies into pods of the stack's namespace. */
function injectorsOf(mesh: MeshMode, webhooks: readonly InjectionWebhook[]): InjectionWebhook[] {
  const labels = injectionLabels(mesh);
  const chosen = webhooks.filter(
    ({ namespaceSelector, objectSelector }) => selects(namespaceSelector, labels) && selects(objectSelector, {}),
  );
  // A webhook that also selects namespaces without labels is not the mesh's: it would match regardless of any mesh.
  return chosen.filter(({ namespaceSelector }) => !selects(namespaceSelector, {}));
}

/**
 * Suffix of an istiod's ConfigMap names: empty, or a hyphen and its revision. It is read from the webhook, since the
 * stack may specify a tag, such as `stable`, which is only an alias for a revision.
 */
export function revisionEnding(mesh: MeshMode, webhooks: readonly InjectionWebhook[]): string {
  const [injector] = injectorsOf(mesh, webhooks);
  const suffix = /^istiod(|-.+)$/.exec(injector?.clientConfig?.service?.name ?? "")?.[1];
  return suffix ?? (mesh.revision === undefined ? "" : `-${mesh.revision}`);
}

/** Each way in which a namespace can ask the cluster's Istio for proxies, the default one first, with the istiod that responds. */
export function injectors(
  webhooks: readonly InjectionWebhook[],
): { readonly revision: string | undefined; readonly namespace: string | undefined; readonly ending: string }[] {
  const named = webhooks.flatMap(({ namespaceSelector: { matchExpressions = [] } = {} }) =>
    matchExpressions.flatMap(({ key, operator, values = [] }) =>
      key === "istio.io/rev" && operator === "In" ? values : [],
    ),
  );
  return [undefined, ...[...new Set(named)].sort()].flatMap((revision) => {
    const mesh = { mode: "existing", revision } as const;
    const [injector] = injectorsOf(mesh, webhooks);
    if (injector === undefined) return [];
    return [{ revision, namespace: injector.clientConfig?.service?.namespace, ending: revisionEnding(mesh, webhooks) }];
  });
}

/** Pods must get their proxy from an istiod that they can connect to. */
function injectionProblems({ mesh, namespaces }: ExistingMeshInputs, { webhooks }: DetectedMesh): Problem[] {
  if (webhooks === undefined) return [];
  const labels = injectionLabels(mesh);
  const own = injectorsOf(mesh, webhooks);
  const shown = Object.entries(labels).map(([key, value]) => `${key}=${value}`)[0] ?? "";
  if (own.length === 0) {
    const key = mesh.revision === undefined ? "quorum:mesh.mode" : "quorum:mesh.revision";
    const value = mesh.revision === undefined ? "existing" : mesh.revision;
    return oneProblem(key, {
      value: `"${value}"`,
      rule: `no webhook of the cluster injects proxies in namespaces with ${shown}`,
      fix: "set quorum:mesh.revision to a revision that `kubectl get mutatingwebhookconfigurations -L istio.io/rev` shows",
    });
  }
  const locations = new Set(own.flatMap(({ clientConfig }) => clientConfig?.service?.namespace ?? []));
  // An istiod outside the cluster has no namespace to compare.
  if (locations.size === 0 || locations.has(namespaces.mesh)) return [];
  const [location] = locations;
  return oneProblem("quorum:namespaces.mesh", {
    value: `"${namespaces.mesh}"`,
    rule: `the istiod of the pods' proxies is in ${location ?? ""}, to which their NetworkPolicies would not allow connections`,
    fix: `set it to ${location ?? ""}`,
  });
}

/** Service accounts are identified by their trust domain: with another one every request would be denied. */
function trustProblems({ mesh }: ExistingMeshInputs, { meshConfig }: DetectedMesh): Problem[] {
  if (meshConfig === undefined) return [];
  const { trustDomain = defaultTrustDomain } = meshConfig;
  if (trustDomain === mesh.trustDomain) return [];
  return oneProblem("quorum:mesh.trustDomain", {
    value: `"${mesh.trustDomain}"`,
    rule: `the mesh's own is "${trustDomain}", so every declared call would be denied`,
    fix: `set it to ${trustDomain}`,
  });
}

/** Pods could not start: the stack's admission policies only know the proxies of data/images.yaml, and configured ones. */
function imageProblems({ mesh }: ExistingMeshInputs, { refusedImages }: DetectedMesh): Problem[] {
  if (refusedImages.length === 0) return [];
  const { proxyImages = [] } = mesh;
  const refused = list(refusedImages);
  const actual = proxyImages.length === 0 ? "missing" : list(proxyImages);
  return oneProblem("quorum:mesh.proxyImages", {
    value: actual,
    rule: `the cluster's istiod injects the image ${refused}, which this stack's admission policies reject`,
    fix: `${proxyImages.length === 0 ? "set it to" : "add"} ${refused}`,
  });
}
