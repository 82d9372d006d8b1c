import { type Config, parseConfig } from "../../config/parse.ts";
import { knownImages } from "../../config/read-known-images.ts";
import {
  type ManifestSource,
  type ManifestSources,
  namespaceRoleOf,
  objectsOf,
  type PodSecurityLevel,
  podsOf,
} from "../../plan/calls/index.ts";
import { createdNamespaces, manifestProblems, referredNamespace } from "../../plan/manifests/index.ts";
import { type ChartObject, describe } from "../../plan/objects/index.ts";
import { formatProblem, list, mapValues } from "../../plan/util/index.ts";
import { readManifestSources } from "../../program/read-manifests.ts";
import { labelOf } from "../project/label-names.ts";
import { withUsedBuilds } from "./manifest-builds.ts";
import { neededLevel } from "./pod-level.ts";

type Sections = Readonly<Record<string, unknown>>;

/** Settings of an entry of `quorum:manifests` or `quorum:charts` that its objects need. */
interface EntrySettings {
  readonly namespace?: string;
  readonly clusterWide?: true;
  readonly podSecurity?: PodSecurityLevel;
}

/**
 * The sections with the settings that manifests and charts need on a shared cluster.
 *
 * @returns also what these settings allow, for the user to check
 * @throws with each object that the next command would reject
 */
export async function withFittedEntries(sections: Sections): Promise<{ sections: Sections; notes: string[] }> {
  const entries = ["manifests", "charts"].flatMap((section) =>
    Object.entries((sections[section] ?? {}) as Sections).map(([name, entry]) => ({ section, name, entry })),
  );
  if (entries.length === 0) return { sections, notes: [] };
  const config = parseConfig(sections);
  const { additions, problems } = await readManifestSources(config);
  // Only the user has the values that a chart requires.
  const [chart] = Object.keys(config.charts);
  if (chart !== undefined && problems.length > 0)
    return {
      sections: {
        ...sections,
        charts: mapValues(sections["charts"] as Record<string, object>, (entry) => ({ values: {}, ...entry })),
      },
      notes: problems.map(
        (problem) => `${formatProblem(problem)}; set what it needs in quorum:charts.${chart}.values of the stack file`,
      ),
    };
  refuse(problems);
  const notes: string[] = [];
  const fitted = entries.map(({ section, name, entry }) => {
    const source = additions[name];
    const settings = source === undefined ? {} : settingsOf(name, source, config);
    if (source !== undefined) notes.push(...notesOn(`quorum:${section}.${name}`, source, settings));
    const whole = typeof entry === "string" ? { files: [entry] } : (entry as object);
    return { section, name, entry: Object.keys(settings).length === 0 ? entry : { ...whole, ...settings } };
  });
  const result = { ...sections };
  for (const { section, name, entry } of fitted) result[section] = { ...(result[section] as object), [name]: entry };
  const placed = await checkedSources(parseConfig(result));
  const built = withUsedBuilds(result, placed);
  return { sections: built.sections, notes: [...notes, ...built.notes] };
}

async function checkedSources(config: Config): Promise<ManifestSources> {
  const { additions, problems } = await readManifestSources(config);
  refuse([...problems, ...manifestProblems(additions, config, { complete: problems.length === 0 })]);
  return additions;
}

function refuse(problems: readonly Parameters<typeof formatProblem>[0][]): void {
  if (problems.length > 0)
    throw new Error(`the objects cannot become part of a stack yet:\n  ${problems.map(formatProblem).join("\n  ")}`);
}

function settingsOf(name: string, source: ManifestSource, { namespaces }: Config): EntrySettings {
  const objects = objectsOf(source);
  const level = neededLevel(objects, knownImages());
  const services = namespaces[namespaceRoleOf({ podSecurity: level })];
  const inside = [source.namespace, ...createdNamespaces({ [name]: source })];
  const specified = objects.flatMap(({ metadata: { namespace = source.namespace } }) =>
    inside.includes(namespace) || namespace.startsWith("kube-") ? [] : [namespace],
  );
  const [only, ...others] = new Set(specified);
  const chosen =
    referredNamespace(source) ?? (others.length === 0 ? only : undefined) ?? operatorNamespace(name, objects);
  const namespace = chosen === "default" ? services : chosen;
  const isOutside = ({ kind, metadata }: ChartObject) =>
    kind !== "Namespace" && ![...inside, chosen].includes(metadata.namespace ?? "");
  // A dedicated namespace has the level `baseline`.
  const defaults = namespace === undefined || namespace === services ? "restricted" : "baseline";
  return {
    ...(namespace !== undefined && { namespace }),
    ...(objects.some(isOutside) && { clusterWide: true }),
    ...(level !== defaults && level !== "restricted" && { podSecurity: level }),
  };
}

/** An operator creates pods that the policies of the services' namespace would reject. */
function operatorNamespace(name: string, objects: readonly ChartObject[]): string | undefined {
  const isOperator =
    objects.some(({ kind }) => kind === "CustomResourceDefinition") && objects.some((object) => podsOf(object));
  return isOperator && !objects.some(({ kind }) => kind === "Namespace") ? labelOf(name) : undefined;
}

function notesOn(
  key: string,
  source: ManifestSource,
  { namespace, clusterWide, podSecurity }: EntrySettings,
): string[] {
  const beyond = objectsOf(source).filter(
    ({ kind, metadata }) => kind !== "Namespace" && metadata.namespace === undefined,
  );
  const named = beyond.slice(0, 3).map(describe);
  const others = beyond.length > named.length ? ` and ${beyond.length - named.length} more` : "";
  return [
    ...(clusterWide
      ? [`${key}.clusterWide lets it create ${list(named) || "objects in other namespaces"}${others}`]
      : []),
    ...(namespace === undefined ? [] : [`${key}.namespace: its objects go to ${namespace}`]),
    ...(podSecurity === undefined
      ? []
      : [`${key}.podSecurity is ${podSecurity}, as its pods need it, or images may start as root`]),
  ];
}
