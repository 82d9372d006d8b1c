import { z } from "zod";
import { type Skipped, trustedRepositories, withoutRefused, withoutUnavailable } from "../plan/features/index.ts";
import { type ImageCatalog, imageName } from "../plan/images/index.ts";
import { kialiSecret, plainClientWarnings } from "../plan/mesh/index.ts";
import { withKnownPorts, withVersionServices } from "../plan/mesh/routes/index.ts";
import { planExporters } from "../plan/exporters/index.ts";
import {
  allExporterImages,
  type Exporters,
  isMeshed,
  presentParts,
  receivesOtlp,
  type SharedMonitoring,
} from "../plan/catalog/index.ts";
import { type DetectedCluster, scrapeJobs, withDetected } from "../plan/monitoring/scrape/index.ts";
import { monitoringSecrets, withPageImage } from "../plan/monitoring/index.ts";
import { withSizes } from "../plan/monitoring/sizing/index.ts";
import { harborAdminSecret, repositoryPort } from "../plan/platform/index.ts";
import {
  formatProblem,
  InputError,
  isMapping,
  mapOf,
  mapValues,
  parseJson,
  type Problem,
  refuse,
  withoutKeys,
  withSortedKeys,
} from "../plan/util/index.ts";
import { databaseWarnings } from "../plan/workloads/index.ts";
import { anyAddressAt } from "../plan/calls/index.ts";
import { acmeCharts, withAcmeTarget } from "./acme.ts";
import { readApplications } from "./applications-section.ts";
import {
  completeBuilds,
  defaultPlatforms,
  completeCni,
  completeControlPlane,
  withRecordedIstio,
} from "./by-cluster.ts";
import { imageCatalog } from "./catalog.ts";
import { digestsOf, isLocal, provisionerOf, type Sections, crossSectionProblems } from "./checks.ts";
import { completeNamespaces } from "./complete.ts";
import { defaultsOf, type EditionDefaults, editionSchema } from "./schema/editions.ts";
import type { ClusterRecordFile } from "./record-file.ts";
import { encryptedPaths, mapSecrets, type StoredConfig, type ValuePath } from "./encrypted.ts";
import { type ChartEntry, loadBalancerCharts } from "./load-balancer-charts.ts";
import { withRequestsOfLimits } from "./limit-requests.ts";
import { withImageCollection } from "./image-collection.ts";
import { withLocalDefaults } from "./local-defaults.ts";
import { type OwnKeys, withOwnKeys } from "./own-keys.ts";
import { plainSecrets } from "./plain-secrets.ts";
import { schemaProblems, unknownKey } from "./schema-problems.ts";
import { explainEncrypted, isEncryptedProblem, mayBeSecret, withoutSecret } from "./secret-problems.ts";
import { type Images, type PolicyConfig, type SectionName, sections, type Security } from "./schema/sections.ts";
import { givenKeys, namesIn, type Raw } from "./values.ts";
import { ignoredBackups, rawConfigWarnings } from "./warnings.ts";
import { withClusterRegistry } from "./cluster-registry.ts";
import { type MeasuredRequests, measuredRequests } from "../plan/capacity/index.ts";
import { withoutOwnerTargets, withOwnerDefaults, withSharedMonitoring } from "./shared-monitoring.ts";
import { completeIngresses } from "./complete-ingresses.ts";
import { withTenantIngress } from "./tenant-ingress.ts";
import { respellResources } from "./resource-spelling.ts";
import { planTraefikPods, type TraefikPods } from "../plan/ingress/index.ts";
import { preparedNamespace } from "./prepared-namespace.ts";

export { imageCatalog } from "./catalog.ts";

/** A complete, validated configuration, with all defaults filled in. */
export interface Config extends Omit<Sections, "requestedParts" | "scrapeJobs"> {
  readonly owner: string | undefined;
  readonly edition: number;
  readonly monitoring: Sections["monitoring"] & Readonly<SharedMonitoring>;
  readonly measuredRequests?: MeasuredRequests;
  /** Undefined unless the stack has its own Traefik. */
  readonly traefik?: TraefikPods;
  /** Whether the stack is deleted as a whole, such as that of a pull request. @default false */
  readonly ephemeral?: boolean;
  /** For a template with prepared namespaces, whether the stack is in one, unlike in a render. Undefined for any other file. */
  readonly prepared?: boolean;
  /** Keys of the volumes, manifests and charts that say `backup: false`, which is also the default. */
  readonly withoutBackup: readonly string[];
  /** By the key of each service or job that takes its `podSecurity` from another service, the key of that one. */
  readonly podSecurityFrom?: Readonly<Record<string, string>>;
  readonly images: Omit<Images, "builds"> & {
    readonly builds: ReturnType<typeof completeBuilds>;
    readonly catalog: ImageCatalog;
    readonly trusted: readonly string[];
    /** Whether `trusted` is the default list, so that the images that the stack refers to are trusted too. */
    readonly trustsNamed: boolean;
    readonly digests: "required" | "allowed";
  };
  readonly storage: Sections["storage"] & { readonly provisioner: "local-path" | "existing"; readonly retain: boolean };
  readonly mesh: Sections["mesh"] & {
    readonly build: "official" | "stock";
    readonly cni: { readonly binDir: string; readonly confDir: string };
    readonly telemetry: { readonly samplingPercent: number };
  };
  readonly charts: Readonly<Record<string, ChartEntry>>;
  readonly policy: PolicyConfig;
  /** The sites and databases that exporters watch; undefined before edition 4. */
  readonly exporters?: Exporters | undefined;
  /** Components that the stack skips because their images are not available. */
  readonly skipped: readonly Skipped[];
  /** Settings that are valid, but probably unintended. */
  readonly warnings: readonly string[];
  /** The warnings that are about stored data, which every deployment repeats. */
  readonly dataWarnings?: readonly string[];
  /** Secrets that the stack file has in plain text. */
  readonly plainSecrets: readonly Problem[];
}

/** How to read a raw configuration. */
export interface ParseOptions {
  /** Sections that contain a secret: without `encrypted`, messages show none of their values. */
  readonly secretSections?: readonly string[];
  /** Paths of encrypted values. @default only the sections are known */
  readonly encrypted?: readonly ValuePath[] | undefined;
  /** Rejects placeholders for values that are not set, which only a render or a preview accepts. @default false */
  readonly complete?: boolean;
  /** @default data/images.yaml */
  readonly catalog?: ImageCatalog;
  /** The recorded properties of the cluster, which apply where the configuration does not set them. @default nothing is known */
  readonly cluster?: ClusterRecordFile | undefined;
  /** Detected properties of a cluster without a record, for settings that the configuration omits. @default the record */
  readonly found?: DetectedCluster | undefined;
}

const sectionsSchema = z.object(sections);

/** Parses a section as Pulumi passes it: structured values are JSON, plain ones are unchanged. */
export function parseValue(value: string): unknown {
  try {
    return parseJson(value, "the configuration");
  } catch {
    return value;
  }
}

/**
 * Checks a raw configuration: section names, as in `quorum:<section>`, to their values.
 *
 * @throws InputError naming every problem at once, one line each
 */
export function parseConfig(given: Raw, options: ParseOptions = {}): Config {
  const { ignoresKeyOrder } = defaultsOf(editionSchema.safeParse(given["edition"]).data);
  const own = withEditionDefaults(withOwnKeys(ignoresKeyOrder ? withSortedKeys(given) : given, sectionsSchema));
  const { raw } = own;
  const { secretSections = [], complete = false, cluster, found = cluster } = options;
  const stored = { raw: given, secretSections, encrypted: options.encrypted };
  const { written: respelled, ...read } = readSections(own, stored, cluster);
  const { all, edition, owner, policy, wrong, problems, warnings } = read;
  // Admission policies list the images of the catalogue.
  const lacking = defaultsOf(edition).hasExporters ? [] : allExporterImages;
  const catalog = withoutKeys(options.catalog ?? imageCatalog(), ...lacking);
  const written = givenKeys(raw["monitoring"]);
  const sized = (stack: Omit<Sections, "scrapeJobs">) => withSizes(stack.monitoring, written, stack);
  const withParts = wrong.has("monitoring") ? undefined : { ...all, monitoring: presentParts(all.requestedParts, all) };
  const monitoring = withParts && sized(withParts);
  const jobs =
    monitoring && !wrong.has("namespaces") ? scrapeJobs({ ...all, monitoring }).map(({ job_name }) => job_name) : [];
  const checked = { ...all, ...(monitoring && { monitoring }), scrapeJobs: jobs };
  problems.push(...crossSectionProblems(wrong, { raw, catalog, complete, read: checked }));
  refuse("the configuration of this stack", forUser(problems, respelled, stored));
  if (monitoring === undefined) throw new Error("a section of the configuration failed without a problem");
  const valid = { ...all, monitoring };
  const facts = withAcmeTarget(withoutOwnerTargets(found, monitoring), all.ingress);
  const detected = facts && withDetected(valid, facts, { given: written, jobs });
  const known =
    detected === undefined ? valid : { ...valid, ...detected, monitoring: sized({ ...valid, ...detected }) };
  const traefik = planTraefikPods(known);
  return withSharedMonitoring({
    ...withDefaults(known, { owner, policy, catalog, edition }),
    edition,
    ...(traefik && { traefik }),
    ...(("requestsMeasuredUse" in known.controlPlane || monitoring.fromOwner === true) && {
      measuredRequests: measuredRequests(known, raw),
    }),
    ...(raw["ephemeral"] === true && { ephemeral: true }),
    ...(isMapping(raw["ephemeral"]) && { ephemeral: true, prepared: all.namespaces.apps === preparedNamespace() }),
    withoutBackup: withoutBackup(raw),
    podSecurityFrom: podSecurityFrom(raw),
    warnings: [...warnings, ...rawConfigWarnings(raw), ...databaseWarnings(known), ...plainClientWarnings(known)],
    dataWarnings: [...ignoredBackups(raw), ...databaseWarnings(known)],
    plainSecrets: plainSecrets({ raw, secretSections, encrypted: options.encrypted }),
  });
}

function withEditionDefaults(own: OwnKeys): OwnKeys {
  const { requestsLimits, completesLocalHosts, deletesImagesEarly } = defaultsOf(
    editionSchema.safeParse(own.raw["edition"]).data,
  );
  const raw = mapValues(own.raw, (value, name) => {
    if (name === "controlPlane") {
      const completed = completesLocalHosts ? withLocalDefaults(value) : value;
      return deletesImagesEarly ? withImageCollection(completed) : completed;
    }
    return requestsLimits && ["services", "jobs"].includes(name) ? withRequestsOfLimits(value) : value;
  });
  return { ...own, raw };
}

/** Parses each section by its schema. An invalid section is in `wrong`, and no check reads its value. */
function readSections({ raw, ...own }: OwnKeys, stored: StoredConfig, cluster: ClusterRecordFile | undefined) {
  const problems: Problem[] = [...unknownSections(raw), ...own.problems];
  const written = new Map(own.written);
  const wrong = new Set<string>();
  const warnings: string[] = [];
  const isSecret = (key: string) => mayBeSecret(stored, writtenKey(key, written));
  const read = <Value>(section: string, schema: z.ZodType<Value>, value: unknown, path = ""): Value | undefined => {
    const result = schema.safeParse(value);
    if (result.success) return result.data;
    problems.push(...schemaProblems(result.error.issues, { key: `quorum:${section}${path}`, value, isSecret }));
    // An invalid service or job does not keep the others from being checked.
    if (path === "") wrong.add(section);
    return undefined;
  };
  const section = <Name extends SectionName>(name: Name, absent?: object) =>
    read<unknown>(name, sections[name], raw[name] ?? absent) as z.output<(typeof sections)[Name]>;
  // These two have had their effect when the files were merged.
  section("extends");
  section("ephemeral");
  section("allowEmptyVolumes");
  const edition = section("edition");
  const owner = section("owner");
  const platform = section("platform");
  const images = section("images", {});
  const applications = readApplications(raw, {
    read,
    note: (noted) => problems.push(...noted),
    warn: (noted) => warnings.push(...noted),
    defaults: defaultsOf(edition),
    written,
    isSecret,
    stored,
    builds: namesIn(isMapping(raw["images"]) ? raw["images"]["builds"] : undefined),
  });
  const backup = section("backup");
  const policy = section("policy", {});
  const namespaces = section("namespaces", {});
  const security = section("security", {});
  const ingress = read("ingress", sections.ingress, withOwnResources(raw["ingress"] ?? {}, written)) as z.output<
    typeof sections.ingress
  >;
  const controlPlane = section("controlPlane");
  const all = {
    cluster,
    platform,
    images: images && { ...images, unavailable: images.unavailable.map(imageName) },
    ...applications,
    manifests: section("manifests", {}),
    charts: section("charts", {}),
    namespaces: namespaces && completeNamespaces(namespaces),
    security: security && {
      ...(platform === "owned" &&
        controlPlane?.mode === "existing" &&
        !defaultsOf(edition).restrictsOthers && { admissionScope: "stack" as const }),
      ...withContainerLimits(security, defaultsOf(edition)),
    },
    storage: section("storage", {}),
    backup: backup && {
      ...backup,
      beforeMigrations: backup.beforeMigrations ?? defaultsOf(edition).dumpsBeforeMigrations,
      drill: { ...backup.drill, files: defaultsOf(edition).drillsFiles },
      outbound: backup.outbound ?? anyAddressAt(repositoryPort(backup.repository)),
    },
    ingress: ingress && {
      ...withTenantIngress(
        ingress,
        { platform, edition, controlPlane, cluster },
        images?.unavailable.map(imageName) ?? [],
      ),
      ...(ingress.controller === "traefik" && defaultsOf(edition).surgesIngress && { surges: true }),
      ...(ingress.controller === "traefik" && defaultsOf(edition).compresses && { compress: ingress.compress ?? true }),
    },
    loadBalancer: section("loadBalancer"),
    registry: section("registry"),
    requestedParts: read(
      "monitoring",
      sections.monitoring,
      withOwnerDefaults(raw["monitoring"] ?? {}, cluster?.offer?.monitoring, Boolean(raw["ephemeral"])),
    ) as Sections["requestedParts"],
    mesh: section("mesh", {}),
    ui: section("ui", {}),
    controlPlane:
      controlPlane &&
      completeControlPlane(controlPlane, defaultsOf(edition), cluster, raw["loadBalancer"] !== undefined),
    patches: section("patches", {}),
    delivery: section("delivery", {}),
  };
  if (cluster !== undefined && !wrong.has("mesh") && !wrong.has("namespaces"))
    Object.assign(all, withRecordedIstio(all, raw, cluster));
  if (!["images", "controlPlane", "monitoring", "namespaces"].some((name) => wrong.has(name)))
    Object.assign(all, withClusterRegistry(all));
  // An ephemeral stack has no customers, and should use few of the CA's weekly certificates.
  if (!["services", "ingress", "namespaces"].some((name) => wrong.has(name)))
    all.services = completeIngresses(all, defaultsOf(edition).certifiesEachHostname && !raw["ephemeral"]);
  // The monitoring's defaults depend on these sections.
  if (["platform", "images", "ingress", "monitoring", "controlPlane", "namespaces"].some((name) => wrong.has(name)))
    for (const name of ["requestedParts", "monitoring", "scrapeJobs"] satisfies (keyof Sections)[]) wrong.add(name);
  return { all, edition, owner, policy, wrong, problems, warnings, written };
}

/** `quorum:ingress` with quorum's keys for `requests` and `limits`. @param written gets the keys as the stack file has them */
function withOwnResources(ingress: unknown, written: Map<string, string>): unknown {
  const [key, { resources }] = ["quorum:ingress.resources", mapOf(ingress)];
  if (!isMapping(resources)) return ingress;
  const respelled = respellResources(resources, (ours, theirs) => written.set(`${key}.${ours}`, `${key}.${theirs}`));
  return { ...mapOf(ingress), resources: respelled };
}

function withContainerLimits(security: Security, { containerLimits: defaults }: EditionDefaults): Security {
  const { memoryMiB = defaults.memoryMiB, ephemeralMiB = defaults.ephemeralMiB } = security.containerLimits;
  return { ...security, containerLimits: { memoryMiB, ephemeralMiB } };
}

/** A key as the stack file writes it. @param written by canonical key */
function writtenKey(key: string, written: ReadonlyMap<string, string>): string {
  const [canonical, asWritten] = [...written].find(([item]) => key === item || key.startsWith(`${item}.`)) ?? ["", ""];
  return asWritten + key.slice(canonical.length);
}

/** The problems under their written keys, without secrets and duplicates. */
function forUser(problems: readonly Problem[], written: ReadonlyMap<string, string>, stored: StoredConfig): Problem[] {
  const all = problems.map((original) => {
    const problem = explainEncrypted({ ...original, key: writtenKey(original.key, written) }, stored);
    return isEncryptedProblem(problem) ? problem : withoutSecret(problem, stored);
  });
  return [...new Map(all.map((problem) => [formatProblem(problem), problem])).values()];
}

/** Encrypted values of a stack file that cannot be secret. @param sections with `{ secure: … }`, as the file has them */
export function encryptedProblems(sections: Raw): readonly Problem[] {
  const raw = mapSecrets(sections, "", (_, path) => `unset:${path}`) as Raw;
  try {
    parseConfig(raw, { secretSections: Object.keys(raw), encrypted: encryptedPaths(sections) });
    return [];
  } catch (error) {
    if (error instanceof InputError) return error.problems.filter(isEncryptedProblem);
    throw error;
  }
}

type Known = Omit<Sections, "requestedParts" | "scrapeJobs">;

/** Fills in the defaults that depend on other sections, skips components without images, and adds the Secrets that the others need. */
function withDefaults(
  all: Known,
  more: Pick<Config, "owner" | "policy"> & { readonly catalog: ImageCatalog; readonly edition: number | undefined },
): Omit<Config, "edition" | "withoutBackup" | "warnings" | "plainSecrets"> {
  const { images, storage, mesh, controlPlane } = all;
  const { owner, policy, catalog, edition } = more;
  const local = isLocal(controlPlane);
  const admitted = withoutRefused(all.monitoring, all.cluster?.platform);
  const { prometheus } = admitted.monitoring;
  const { config, skipped } = withoutUnavailable(
    {
      ...all,
      monitoring: {
        ...admitted.monitoring,
        prometheus: { ...prometheus, otlpReceiver: receivesOtlp(admitted.monitoring, local) },
        existing:
          prometheus.enabled || all.monitoring.fromOwner === true
            ? undefined
            : { ...all.cluster?.monitoring, ...admitted.monitoring.existing },
      },
      owner,
      policy,
      charts: { ...all.charts, ...loadBalancerCharts(all.loadBalancer, controlPlane), ...acmeCharts(all, catalog) },
      services: isMeshed(mesh) ? withVersionServices(withKnownPorts(all.services), all.ingress) : all.services,
      images: { ...images, catalog, digests: digestsOf(images, controlPlane) },
      storage: { ...storage, provisioner: provisionerOf(storage, controlPlane), retain: storage.retain ?? !local },
      mesh: {
        ...mesh,
        build: mesh.build ?? (local ? ("stock" as const) : ("official" as const)),
        cni: completeCni(mesh, local, all.cluster),
        telemetry: { ...mesh.telemetry, samplingPercent: mesh.telemetry.samplingPercent ?? (local ? 100 : 1) },
      },
    },
    images.unavailable,
  );
  const { monitoring, registry } = config;
  const watched = defaultsOf(edition).hasExporters ? planExporters(config, images.unavailable) : undefined;
  const exporters = watched && { exporters: watched.exporters };
  return {
    ...config,
    ...exporters,
    images: {
      ...config.images,
      builds: completeBuilds(
        monitoring.dashboards.enabled ? withPageImage(config.images) : config.images.builds,
        defaultPlatforms(controlPlane, defaultsOf(edition), all.cluster),
      ),
      trusted: trustedRepositories({ ...config, ...exporters }, catalog),
      trustsNamed: images.trusted === undefined,
    },
    // Only now is it known which components are enabled and need them.
    security: withSecrets(config.security, {
      registry: registry?.kind === "harbor" ? [harborAdminSecret] : [],
      monitoring: [...monitoringSecrets(monitoring), ...(config.mesh.kiali.enabled ? [kialiSecret] : [])],
    }),
    skipped: [...admitted.skipped, ...skipped, ...(watched?.skipped ?? [])],
  };
}

type GeneratedSecret = Security["generatedSecrets"][string];
type SecretNamespaceRole = GeneratedSecret["namespace"];
type SecretsByNamespaceRole = Readonly<
  Partial<Record<SecretNamespaceRole, readonly { readonly name: string; readonly key: string }[]>>
>;

/** Adds the stack's own Secrets to those that are generated in the cluster. */
function withSecrets(security: Security, needed: SecretsByNamespaceRole): Security {
  const own = (Object.keys(needed) as SecretNamespaceRole[]).flatMap((namespace) =>
    (needed[namespace] ?? []).map(({ name, key }): [string, GeneratedSecret] => [
      name,
      { namespace, keys: [key], length: 32 },
    ]),
  );
  return { ...security, generatedSecrets: { ...security.generatedSecrets, ...Object.fromEntries(own) } };
}

const entriesOf = (key: string, all: unknown): (readonly [string, Raw])[] =>
  Object.entries(mapOf(all)).map(([name, item]) => [`${key}.${name}`, mapOf(item)]);

const inSections = (raw: Raw, ...names: string[]): (readonly [string, Raw])[] =>
  names.flatMap((name) => entriesOf(`quorum:${name}`, raw[name]));

function withoutBackup(raw: Raw): string[] {
  const workloads = inSections(raw, "services", "jobs");
  const volumes = workloads.flatMap(([key, item]) => entriesOf(`${key}.volumes`, item["volumes"]));
  return [...volumes, ...inSections(raw, "manifests", "charts")].flatMap(([key, { backup }]) =>
    backup === false ? [key] : [],
  );
}

function podSecurityFrom(raw: Raw): Record<string, string> {
  return Object.fromEntries(
    inSections(raw, "services", "jobs").flatMap(([key, { like, podSecurity }]) =>
      typeof like === "string" && podSecurity === undefined ? [[key, `quorum:services.${like}`]] : [],
    ),
  );
}

function unknownSections(raw: Raw): Problem[] {
  const known = Object.keys(sections);
  return Object.keys(raw)
    .filter((name) => !known.includes(name))
    .map((name) =>
      unknownKey(`quorum:${name}`, name, known, undefined, `write app:${name} for a setting of your own program`),
    );
}
