// eslint-disable-next-line quorum/no-quoting-parser -- its errors are worded below, and quote nothing
import { LineCounter, parseAllDocuments } from "yaml";
import { withoutServerFields } from "./exported.ts";
import { movedFromDefault } from "./manifest-namespaces.ts";
import {
  duplicateKeyAt,
  kubernetesYaml,
  likelyCause,
  list,
  maxAliasCount,
  type Problem,
  problemAt,
  withUnixLines,
} from "../util/index.ts";
import { arranged, type ChartObject, type ChartPlan, twinsOf } from "../objects/index.ts";

/** One file of manifests, as it was read. */
export interface ManifestFile {
  /** Relative to the project directory. */
  readonly path: string;
  readonly text: string;
}

/**
 * Reads the objects of manifest files.
 *
 * Messages never quote a file: it may contain a Secret.
 *
 * @param key configuration key that lists the files
 * @param namespace of objects without one
 * @param isGiven whether the entry specifies the namespace, which then replaces `default` too
 */
export function readManifests(
  key: string,
  files: readonly ManifestFile[],
  namespace: string,
  isGiven = false,
): { readonly plan: ChartPlan; readonly problems: readonly Problem[] } {
  const problems: Problem[] = [];
  const objects = files.flatMap((file) => objectsOf(file, (details) => problems.push(problemAt(key, details))));
  const placed = isGiven ? objects.map((object) => movedFromDefault(object, namespace)) : objects;
  const plan = arranged(placed, namespace);
  const twins = twinsOf(plan);
  if (twins.length > 0)
    problems.push(problemAt(key, { rule: `has duplicates of ${list(twins)}`, fix: "remove one of each" }));
  return { plan, problems };
}

function objectsOf({ path, text: written }: ManifestFile, refuse: (text: string) => void): ChartObject[] {
  const text = withUnixLines(written);
  const lines = new LineCounter();
  const documents = parseAllDocuments(text, { ...kubernetesYaml, uniqueKeys: false, lineCounter: lines });
  // A template's braces may be YAML by chance.
  const fix = (otherwise: string) => (text.includes("{{") ? "add charts to quorum:charts" : otherwise);
  const noYaml = (offset: number) => {
    const cause = likelyCause(text, offset)?.reason ?? "correct it";
    refuse(`contains ${path}, which is not valid YAML from line ${lines.linePos(offset).line} on; ${fix(cause)}`);
  };
  return [...documents].flatMap((document): ChartObject[] => {
    const start = document.contents?.range?.[0] ?? 0;
    const fault = document.errors[0]?.pos[0] ?? duplicateKeyAt(document);
    if (fault !== undefined) {
      noYaml(fault);
      return [];
    }
    let object: unknown;
    try {
      object = document.toJS({ maxAliasCount });
    } catch {
      // An undefined alias. The error would show its name, which may be an unquoted password.
      noYaml(start);
      return [];
    }
    if (object === null) return [];
    return (isList(object) ? object.items : [object]).flatMap((item): ChartObject[] => {
      if (isObject(item)) return [withoutServerFields(item) ?? []].flat();
      const { line } = lines.linePos(start);
      refuse(
        `contains ${path}, but the document at line ${line} is not a Kubernetes object, which needs apiVersion, kind and metadata.name; ${fix("remove it")}`,
      );
      return [];
    });
  });
}

function isList(value: unknown): value is { readonly items: readonly unknown[] } {
  const { kind, items } = value as { readonly kind?: unknown; readonly items?: unknown };
  return typeof kind === "string" && kind.endsWith("List") && Array.isArray(items);
}

function isObject(value: unknown): value is ChartObject {
  if (typeof value !== "object" || value === null) return false;
  const { apiVersion, kind, metadata } = value as Partial<Record<string, unknown>>;
  const name = typeof metadata === "object" && metadata !== null && (metadata as { name?: unknown }).name;
  return typeof apiVersion === "string" && typeof kind === "string" && typeof name === "string";
}
