import { isDeepStrictEqual } from "node:util";
import { isProduction } from "../../../policy/check-policy.ts";
import { isLocal } from "../../config/checks.ts";
import { isSecure, mapSecrets } from "../../config/encrypted.ts";
import { exposuresOf, otherExposures } from "../../config/exposures.ts";
import { mergeLayers, withStackName } from "../../config/extends.ts";
import type { Config } from "../../config/parse.ts";
import { readStackFile } from "../../config/stack-file.ts";
import { withPrefixes } from "../../config/stack-keys.ts";
import type { StackSource } from "../../engine/stack-file/read-stack.ts";
import { namespacePrefix } from "../../import/stack/cluster-facts.ts";
import { labelOf } from "../../import/project/label-names.ts";
import type { ClusterChoice } from "../../import/stack/cluster-choice.ts";
import { registryPort } from "../../local/local-registry.ts";
import { isToolContext } from "../../local/tool-clusters.ts";
import { serviceMemoryMiB } from "../../plan/capacity/index.ts";
import { sharesAddresses } from "../../plan/cluster/index.ts";
import { alertSilence } from "../../plan/monitoring/rules/index.ts";
import { platformProblems } from "../../plan/platform/index.ts";
import { isMapping, list, listOf, mapOf, present, type Problem, stringsIn, valueAt } from "../../plan/util/index.ts";
import { secretsInSections } from "../../operations/records/secret-keys.ts";
import { usesClusterRegistry } from "../../plan/images/index.ts";
import type { Domain } from "../../import/stack/domains.ts";
import { tenantSections } from "../../import/stack/tenant-sections.ts";
import { loweredLimits } from "./memory-limits.ts";
import { ownVariables } from "./own-variables.ts";

type Sections = Readonly<Record<string, unknown>>;

/** A new stack, and the one that it extends. */
export interface Extension {
  readonly stack: string;
  readonly cluster: ClusterChoice;
  readonly first: { readonly name: string; readonly source: StackSource; readonly config: Config };
  /** The project's stacks on the same cluster. */
  readonly neighbors: readonly Config[];
  /** The values of `--domain`. @default the hostnames are derived from those of the first stack */
  readonly domains?: readonly Domain[];
  /** The values of `--env-file`. @default none */
  readonly envFiles?: readonly string[];
  /** Tells the user of a name that was taken. @default silent */
  readonly say?: (line: string) => void;
}

/** The settings in which a new stack differs from the one that it extends. */
export interface OwnSettings {
  /** A merge patch, by section, without `quorum:`. */
  readonly sections: Sections;
  /** The keys of other programs, which cannot be inherited. */
  readonly others: Sections;
  /** Derived from those of the first stack, so no DNS record has them yet. */
  readonly hostnames: readonly string[];
  /** Keys that are dropped, as only one stack of a cluster can have them. */
  readonly clusterWide: readonly string[];
  /** The memory that the servers have for one service; undefined unless a limit is lowered for it. */
  readonly roomMiB: number | undefined;
}

/** Stands for a registry that the user has yet to name. */
export const placeholderRegistry = "registry.example.com";

/** The sections that a stack would inherit, as a copy that is changed in place. */
class Draft {
  readonly sections: Record<string, unknown>;

  constructor(inherited: Sections) {
    this.sections = structuredClone(inherited);
  }

  get(...path: readonly string[]): unknown {
    return path.reduce<unknown>((value, key) => (value as Sections | null | undefined)?.[key], this.sections);
  }

  /** @param value undefined removes the key */
  set(path: readonly string[], value: unknown): void {
    if (value === undefined && this.get(...path) === undefined) return;
    let parent = this.sections;
    for (const key of path.slice(0, -1)) parent = (parent[key] ??= {}) as Record<string, unknown>;
    parent[path.at(-1) ?? ""] = value;
  }
}

/** What a stack must override, so that it shares no cluster, namespace, address or secret with the one that it extends. */
export function ownSettings(extension: Extension): OwnSettings {
  const { stack, cluster, first } = extension;
  const { file, project } = first.source;
  const files = [...(first.source.bases ?? []), readStackFile(file, project.name)];
  const all = mergeLayers(files.map(({ config }) => withStackName(withPrefixes(config), stack)));
  const entries = Object.entries(all).filter(([key]) => key !== "quorum:extends");
  const inherited = Object.fromEntries(
    entries.flatMap(([key, value]) => (key.startsWith("quorum:") ? [[key.slice("quorum:".length), value]] : [])),
  );
  const draft = new Draft(inherited);
  for (const { path } of secretsInSections(all)) draft.set(path, { secure: "unset" });
  const clusterWide = setCluster(draft, extension);
  setImages(draft, extension);
  setNamespaces(draft, extension);
  const hostnames = setHostnames(draft, extension);
  for (const [path, value] of ownVariables(draft.sections, renamedHosts(inherited, draft), extension))
    draft.set(path, value);
  setPorts(draft, extension);
  const roomMiB = serviceMemoryMiB(cluster.serversMiB ?? [], !isProduction(stack));
  const limits = roomMiB === undefined ? [] : loweredLimits(first.config, inherited, roomMiB);
  for (const [path, value] of limits) draft.set(path, value);
  draft.set(["ephemeral"], undefined);
  if (isProduction(stack) && draft.get("policy", "enforcement") === "advisory")
    draft.set(["policy", "enforcement"], undefined);
  // Without a receiver, the owner of any cluster but the local one is only valid with this waiver.
  const needsWaiver = draft.get("platform") !== "shared" && cluster.controlPlane === undefined;
  if (needsWaiver && isLocal(first.config.controlPlane) && silenceOf(first.config) !== undefined)
    draft.set(["monitoring", "alertmanager", "unattended"], true);
  const { controlPlane, ...patch } = mapOf(mergePatchOf(inherited, draft.sections));
  // The cluster is named even if it is the same, so that the stack does not follow the first one to another.
  const named = cluster.controlPlane === undefined && { mode: "existing", context: cluster.context };
  const others = Object.fromEntries(entries.filter(([key]) => !key.startsWith("quorum:")));
  return {
    sections: {
      controlPlane: { ...named, ...(cluster.login === undefined && mapOf(controlPlane)) },
      ...patch,
      ...(cluster.offer && tenantSections(cluster.offer)),
    },
    others: mapOf(mapSecrets(others, "", () => ({ secure: "unset" }))),
    hostnames,
    clusterWide,
    roomMiB: limits.length === 0 ? undefined : roomMiB,
  };
}

/** Why the alerts of a stack would notify no one on an existing cluster, even if it has waived that. */
export function silenceOf({ monitoring }: Config): Problem | undefined {
  const alertmanager = { ...monitoring.alertmanager, unattended: false };
  return alertSilence({ controlPlane: { mode: "existing" }, monitoring: { ...monitoring, alertmanager } });
}

/** The JSON Merge Patch that turns one value into another; undefined if they are equal. */
function mergePatchOf(from: unknown, to: unknown): unknown {
  if (isDeepStrictEqual(from, to)) return undefined;
  if (!isMapping(from) || !isMapping(to) || isSecure(to)) return to ?? null;
  const keys = [...new Set([...Object.keys(to), ...Object.keys(from)])];
  const patch = present(Object.fromEntries(keys.map((key) => [key, mergePatchOf(from[key], to[key])])));
  return Object.keys(patch).length === 0 ? undefined : patch;
}

/**
 * An existing cluster may have other users, so the platform is shared. A stack that installs cluster-wide components still owns its
 * cluster, unless another stack of the project is there.
 *
 * @returns the keys that are dropped
 */
function setCluster(draft: Draft, { cluster, first: { config }, neighbors }: Extension): string[] {
  const { context, kubeconfig, controlPlane, offer } = cluster;
  if (controlPlane !== undefined) {
    if (!isLocal(config.controlPlane)) draft.set(["controlPlane"], controlPlane);
    draft.set(["controlPlane", "clusterName"], valueAt(controlPlane, ["clusterName"]));
    draft.set(["platform"], undefined);
    return [];
  }
  draft.set(["controlPlane"], present({ mode: "existing", context, kubeconfig }));
  draft.set(["ingress", "expose", "hostPorts"], undefined);
  const ofOwner = platformProblems({ ...config, platform: "shared" }).map(({ key }) => key.slice("quorum:".length));
  const written = [...ofOwner, "loadBalancer", "ingress.acme"].filter(
    (key) => key !== "controlPlane.mode" && draft.get(...key.split(".")) !== undefined,
  );
  const isAlone = neighbors.length === 0 && offer === undefined;
  if (isAlone && written.length > 0) return [];
  draft.set(["platform"], "shared");
  if (isAlone) return [];
  for (const key of written) draft.set(key.split("."), key === "mesh.mode" ? "existing" : undefined);
  if (written.includes("ingress.controller")) draft.set(["ingress"], undefined);
  if (written.includes("mesh.mode")) for (const part of ["istiod", "kiali"]) draft.set(["mesh", part], undefined);
  const entries = (["manifests", "charts"] as const).flatMap((section) =>
    Object.keys(mapOf(draft.get(section))).flatMap((name) =>
      draft.get(section, name, "clusterWide") === true ? [[section, name]] : [],
    ),
  );
  for (const path of entries) draft.set(path, undefined);
  const tenant = offer === undefined ? {} : tenantSections(offer);
  Object.assign(draft.sections, mergeLayers([draft.sections, tenant]));
  const lacking = written.filter((key) => offer === undefined || !Object.hasOwn(offer, key.split(".")[0] ?? ""));
  return [...lacking, ...entries.map((path) => path.join("."))].map((key) => `quorum:${key}`);
}

/** Nodes of another cluster cannot pull from a registry on this machine. */
function setImages(draft: Draft, { cluster, first: { config } }: Extension): void {
  const isHere = (host: unknown): boolean => /^(localhost|127\.0\.0\.1)(:|\/|$)/.test(String(host));
  const { registry, mirror, digests } = config.images;
  const needsRegistry =
    Object.keys(config.images.builds).length > 0 && !isToolContext(cluster.context) && cluster.login === undefined;
  if (cluster.registry !== undefined) draft.set(["images", "registry"], cluster.registry);
  else if ((isHere(registry) || usesClusterRegistry(config.images)) && needsRegistry)
    draft.set(["images", "registry"], placeholderRegistry);
  if (cluster.mirror !== undefined || isHere(mirror)) draft.set(["images", "mirror"], cluster.mirror);
  if (cluster.isLocal !== true && isHere(mirror)) draft.set(["images", "unavailable"], undefined);
  // Only local hosts allow tags by default. The rule pinned-images reports them.
  if (digests === "allowed" && cluster.controlPlane === undefined) draft.set(["images", "digests"], digests);
}

/** Whether a value is that of the first stack, as it is unless it has `${stack}`. */
const isShared = (draft: Draft, { first }: Extension, [section = "", ...path]: readonly string[]): boolean =>
  isDeepStrictEqual(draft.get(section, ...path), new Draft(first.source.values).get(`quorum:${section}`, ...path));

function setNamespaces(draft: Draft, extension: Extension): void {
  const { stack, first } = extension;
  const own = namespacePrefix(stack, first.source.project.name, extension.cluster, extension.say ?? (() => undefined));
  const rename = (path: readonly string[], to: string | undefined): void => {
    if (isShared(draft, extension, path)) draft.set(path, to);
  };
  rename(["namespaces", "apps"], own);
  rename(["namespaces", "monitoring"], `${own}-monitoring`);
  for (const role of ["appsBaseline", "appsPrivileged"]) rename(["namespaces", role], undefined);
  if (first.config.ui.headlamp.enabled) rename(["namespaces", "ui"], `${own}-ui`);
  if (first.config.registry !== undefined) rename(["namespaces", "registry"], `${own}-registry`);
  if (extension.neighbors.length === 0) return;
  for (const { path, text } of stringsIn(draft.sections))
    if (/^(manifests|charts)\.[^.]+\.namespace$/.test(path.join("."))) rename(path, labelOf(`${text}-${stack}`, 63));
}

const hostnameKey =
  /^(registry\.hostname|(services|monitoring|mesh|ui)\.[^.]+\.(ingress|(ingress|expose)\.(host|hostnames?)(\.\d+)?))$/;

/** `dev.example.com` becomes `prod.example.com`, and so does `example.com`. @returns the new hostnames */
function setHostnames(draft: Draft, extension: Extension): string[] {
  const [before, after] = [labelOf(extension.first.name), labelOf(extension.stack)];
  const given = setDomains(draft, extension);
  const shared = stringsIn(draft.sections).filter(
    ({ path }) => hostnameKey.test(path.join(".")) && isShared(draft, extension, path),
  );
  const hostnames = shared.map(({ path, text }) => {
    // The last two labels are the domain, as in example.dev.
    const replaced = text.replace(new RegExp(String.raw`(?<=^|[.-])${before}(?=(-[^.]*)?\.[^.]+\.)`), after);
    const hostname = replaced === text ? text.replace(/^(\*\.)?/, `$1${after}.`) : replaced;
    draft.set(path, hostname);
    return hostname;
  });
  return [...new Set([...given, ...hostnames])];
}

/** The hostnames of the first stack, each with the one that takes its place. */
function renamedHosts(inherited: Sections, draft: Draft): Map<string, string> {
  const written = stringsIn(inherited).filter(({ path }) => hostnameKey.test(path.join(".")));
  return new Map(
    written.flatMap(({ path, text }) => {
      const own = stringsIn(draft.sections).filter((item) => hostnameKey.test(item.path.join(".")));
      const replacement = [path.length, 3]
        .flatMap((length) => own.filter((item) => item.path.slice(0, length).join() === path.slice(0, length).join()))
        .at(0);
      return replacement === undefined || replacement.text === text ? [] : [[text, replacement.text] as const];
    }),
  );
}

/** Replaces the hostnames of the services that get a value of `--domain`. @returns these values */
function setDomains(draft: Draft, { domains = [], first }: Extension): string[] {
  const written = stringsIn(draft.sections).filter(
    ({ path }) => path[0] === "services" && path[2] === "ingress" && hostnameKey.test(path.join(".")),
  );
  const served = Map.groupBy(written, ({ path }) => path[1] ?? "");
  const names = [...served.keys()];
  // Services that differ only in their paths stay on one hostname.
  const isClear = new Set([...served.values()].map(([item]) => item?.text)).size === 1;
  for (const { service, hostname } of domains) {
    if (written.some(({ text }) => text === hostname))
      throw new Error(`--domain is ${hostname}, but stack ${first.name} serves that name; use another`);
    if (service === undefined ? isClear : served.has(service)) continue;
    throw new Error(
      names.length === 0
        ? `--domain is ${hostname}, but no service of stack ${first.name} has a hostname to replace; remove --domain, and add ingress to a service in the new file`
        : `--domain is ${service === undefined ? "" : `${service}=`}${hostname}, but it must name ${list(names, "or")}, as in --domain ${names[0] ?? ""}=${hostname}`,
    );
  }
  for (const [name, [item]] of served) {
    const own = domains.filter(({ service = name }) => service === name).map(({ hostname }) => hostname);
    if (item === undefined || own.length === 0) continue;
    const value = own.length === 1 ? own[0] : own;
    draft.set(item.path.slice(0, 4), item.path.length === 3 ? { hostname: value } : value);
  }
  return domains.map(({ hostname }) => hostname);
}

/** Load balancers lose their fixed addresses. Those of services move to free ports if the cluster has one address for all. */
function setPorts(draft: Draft, { cluster, first: { config }, neighbors }: Extension): void {
  // A component's load balancer on the local cluster is for developers, and would be public in a cloud.
  const dropped = isLocal(config.controlPlane) || cluster.isLocal === true ? [] : ["address"];
  for (const section of cluster.controlPlane === undefined ? ["monitoring", "ui", "mesh"] : [])
    for (const name of Object.keys(mapOf(draft.get(section))))
      draft.set([section, name, "expose", ...dropped], undefined);
  draft.set(["ingress", "expose", "address"], undefined);
  const hasOneAddress = cluster.isLocal === true || neighbors.some((other) => sharesAddresses(other.cluster));
  const portsOf = (other: Config): number[] =>
    [...exposuresOf(other), ...Object.values(otherExposures({ ...other, local: true }))].flatMap((exposure) =>
      [exposure, ...listOf(valueAt(exposure, ["ports"]))].map((item) => Number(valueAt(item, ["port"]))),
    );
  const taken = new Set(hasOneAddress ? [registryPort, ...neighbors.flatMap(portsOf)] : []);
  const used = new Set([...taken, ...portsOf(config)]);
  const free = (wanted: number): number => {
    if (!taken.has(wanted)) return wanted;
    let port = wanted;
    while (used.has(port)) port++;
    used.add(port);
    return port;
  };
  for (const [name, { expose, hostPorts, servicePort }] of Object.entries(config.services)) {
    const path = ["services", name, "expose"];
    if (hostPorts !== undefined) {
      // A port of the hosts belongs to one stack.
      draft.set(path, undefined);
      draft.set(["services", name, "exposedTo"], undefined);
    }
    if (expose === undefined) continue;
    draft.set([...path, "address"], undefined);
    const port = free(expose.port);
    const ports = (expose.ports ?? []).map((item) => ({ ...item, port: free(item.port) }));
    if (port === expose.port && isDeepStrictEqual(ports, expose.ports ?? [])) continue;
    draft.set(path, { ...mapOf(draft.get(...path)), port, ...(ports.length > 0 && { ports }) });
    // Other services keep the port that they call.
    draft.set(["services", name, "servicePort"], servicePort ?? expose.port);
  }
}
