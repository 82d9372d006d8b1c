import {
  isMapping,
  mapOf,
  mapValues,
  type Problem,
  problemAt,
  refuse,
  stringsIn,
  withoutKeys,
} from "../plan/util/index.ts";
import { preparedNamespace, preparedPool } from "./prepared-namespace.ts";

type Sections = Readonly<Record<string, unknown>>;

export const ephemeralKey = "quorum:ephemeral";

export const isEphemeral = (sections: Sections): boolean =>
  sections[ephemeralKey] === true || isMapping(sections[ephemeralKey]);

/** The number of namespaces that an administrator prepares for the stacks of a template; undefined if each creates its own. */
export const poolSize = (sections: Sections): number | undefined =>
  mapOf(sections[ephemeralKey])["namespaces"] as number | undefined;

/** The namespaces that a stack on a shared platform may create, with their suffixes. Those of the mesh are the platform's. */
const suffixes = {
  apps: "",
  monitoring: "-monitoring",
  agents: "-agents",
  ingress: "-ingress",
  registry: "-registry",
  ui: "-ui",
};

/**
 * The sections of a stack that is deleted as a whole, such as that of a pull request. It inherits from the files of stacks with data, so it
 * gets its own namespaces, keeps no volume and has no backups, in whose repository it would delete their snapshots.
 *
 * @throws InputError with each value by which it could reach another stack's objects, data or requests
 */
export function asEphemeral(written: Sections, stack: string): Sections {
  if (!isEphemeral(written)) return written;
  const hasPool = poolSize(written) !== undefined;
  const sections = hasPool ? withoutKeys(written, "quorum:namespaces") : written;
  const prepared = hasPool ? preparedNamespace() : undefined;
  refuse("the configuration of this ephemeral stack", sharedProblems(sections, stack));
  const over = (key: string, defaults: object, fixed: object = {}) => {
    const given = sections[key] ?? {};
    return { [key]: isMapping(given) ? { ...defaults, ...given, ...fixed } : given };
  };
  const entries = ["quorum:services", "quorum:jobs", "quorum:manifests", "quorum:charts"].filter((key) =>
    isMapping(sections[key]),
  );
  return {
    ...withoutKeys(sections, "quorum:backup"),
    "quorum:platform": "shared",
    ...over(
      "quorum:namespaces",
      mapValues(suffixes, (suffix) => `${prepared ?? stack}${suffix}`),
    ),
    ...over("quorum:storage", {}, { retain: false, ...(prepared !== undefined && { className: preparedPool() }) }),
    ...Object.fromEntries(entries.map((key) => [key, mapValues(mapOf(sections[key]), withoutKeptData)])),
  };
}

/** A service, a job, a manifest or a chart whose volumes are neither backed up nor retained. */
function withoutKeptData(entry: unknown): unknown {
  if (!isMapping(entry)) return entry;
  const { volumes, backup, retain } = entry;
  return {
    ...entry,
    ...(backup !== undefined && { backup: false }),
    ...(retain !== undefined && { retain: false }),
    ...(isMapping(volumes) && { volumes: mapValues(volumes, withoutKeptData) }),
  };
}

/** Values that must differ for each stack. */
const ownName = new RegExp(
  [
    String.raw`namespaces\.(?!mesh)\w+`,
    String.raw`services\.[^.]+\.(ingress|(ingress|expose)(\.\w+)*\.(host|hostnames?)(\.\d+)?)`,
    String.raw`(manifests|charts)\.[^.]+\.namespace`,
  ]
    .map((key) => `^quorum:${key}$`)
    .join("|"),
);

function sharedProblems(sections: Sections, stack: string): Problem[] {
  // As a whole word: pr-1 is not in pr-12.
  const hasName = (text: string) => `-${text.replaceAll(".", "-")}-`.includes(`-${stack.replaceAll(".", "-")}-`);
  const names = stringsIn(sections).flatMap(({ path, text }) =>
    ownName.test(path.join(".")) && !hasName(text)
      ? [
          problemAt(path.join("."), {
            value: `"${text}"`,
            rule: "an ephemeral stack needs one of its own",
            fix: "put ${stack} into it",
          }),
        ]
      : [],
  );
  const entries = (...keys: string[]) =>
    keys.flatMap((key) =>
      Object.entries(mapOf(sections[key])).map(([name, entry]) => [`${key}.${name}`, mapOf(entry)] as const),
    );
  const rule = "an ephemeral stack must not reach what other stacks have";
  const volumes = entries("quorum:services", "quorum:jobs").flatMap(([key, { volumes }]) =>
    Object.entries(mapOf(volumes)).flatMap(([name, volume]) =>
      ["hostPath", "nfs"]
        .filter((kind) => mapOf(volume)[kind] !== undefined)
        .map((kind) =>
          problemAt(`${key}.volumes.${name}.${kind}`, {
            value: "set",
            rule,
            fix: "set it to null, and storageGiB instead",
          }),
        ),
    ),
  );
  const wide = entries("quorum:manifests", "quorum:charts").flatMap(([key, { clusterWide }]) =>
    clusterWide === true
      ? [problemAt(`${key}.clusterWide`, { value: "true", rule, fix: "set the entry to null" })]
      : [],
  );
  const ports = entries("quorum:services").flatMap(([key, { expose }]) =>
    mapOf(expose)["hostPorts"] === undefined
      ? []
      : problemAt(`${key}.expose.hostPorts`, {
          value: "set",
          rule: "an ephemeral stack cannot open a port of the hosts",
          fix: "set expose to null",
        }),
  );
  const hosts =
    mapOf(sections["quorum:controlPlane"])["mode"] === "kubeadm"
      ? [
          problemAt("quorum:controlPlane.mode", {
            value: '"kubeadm"',
            rule,
            fix: "extend a file without hosts, and set mode: existing with the cluster's context",
          }),
        ]
      : [];
  return [
    ...hosts,
    ...names,
    ...volumes,
    ...wide,
    ...(poolSize(sections) === undefined ? ports : preparedProblems(sections)),
  ];
}

/** The settings that a prepared namespace would reject halfway through a deployment. */
function preparedProblems(sections: Sections): Problem[] {
  const rule = "a stack in a prepared namespace has no other namespace, privileges or public ports";
  return ["quorum:services", "quorum:jobs", "quorum:manifests", "quorum:charts"].flatMap((section) =>
    Object.entries(mapOf(sections[section])).flatMap(([name, entry]) =>
      Object.entries(mapOf(entry))
        .filter(
          ([key, value]) =>
            ["podSecurity", "expose", "namespace"].includes(key) && value !== "restricted" && value !== false,
        )
        .map(([key]) => problemAt(`${section}.${name}.${key}`, { value: "set", rule, fix: "set it to null" })),
    ),
  );
}
