import { isScalar, Scalar, visit } from "yaml";
import {
  formatProblem,
  isMapping,
  mapOf,
  mapValues,
  type Problem,
  problemAt,
  refuse,
  stringsIn,
  yamlValue,
} from "../plan/util/index.ts";
import { extendsKey, mergeLayers, withStackName } from "./extends.ts";
import { defaultsOf, editionSchema } from "./schema/editions.ts";
import type { StackFile } from "./stack-file.ts";
import { sectionPrefix, withPrefixes } from "./stack-keys.ts";
import { type ParsedFile, placeOfKey } from "./stack-lines.ts";

type Sections = Readonly<Record<string, unknown>>;

/** The effects of keys without a value, in an edition that accepts them. */
export interface EmptyKeys {
  readonly warnings: readonly string[];
  /** The volumes that they remove, as `service/volume`. Either name is `*` if it is unknown. */
  readonly removedVolumes: readonly string[];
}

/** Stands for a missing value, which YAML otherwise reads like a written null. */
const marker = "\u0000empty";

/**
 * Finds the keys without a value in a stack that extends files. One remains when the last line below it is commented out, and would
 * remove all that is inherited there.
 *
 * @param files the bases in their order, and the stack's own file last
 * @param projectEdition the edition in Pulumi.yaml
 * @throws InputError with each such key, if the stack's edition rejects them
 */
export function checkEmptyKeys(files: readonly StackFile[], stack: string, projectEdition?: string): EmptyKeys {
  if (!files.some(({ config }, index) => index > 0 || Object.hasOwn(withPrefixes(config), extendsKey)))
    return { warnings: [], removedVolumes: [] };
  const layers = files.map((file) => withStackName(markedSections(file), stack) as Sections);
  const problems = files.flatMap((file, index) =>
    stringsIn(layers[index]).flatMap(({ path, text }) => (text === marker ? [problemOf(path.join("."), file)] : [])),
  );
  const intended = mergeLayers(layers.map((layer) => replaceMarkers(layer, undefined)));
  const edition = editionSchema.safeParse(Number(intended["quorum:edition"] ?? projectEdition ?? 1)).data;
  if (defaultsOf(edition).rejectsEmptyKeys) refuse("the configuration of this stack", problems);
  const actual = mergeLayers(layers.map((layer) => replaceMarkers(layer, null)));
  return { warnings: problems.map(formatProblem), removedVolumes: removedVolumes(intended, actual) };
}

function problemOf(key: string, file: ParsedFile): Problem {
  const details =
    key === extendsKey
      ? { rule: "has no value, so nothing is inherited", fix: "name a file, or delete the line" }
      : {
          rule: "has no value, which removes whatever is inherited there",
          fix: "delete the line to keep that, or write null to remove it",
        };
  return { ...problemAt(key, details), place: placeOfKey(key, file) };
}

/** A file's sections of quorum, with the marker for each missing value. The YAML library resolves aliases and `<<`. */
function markedSections({ document, text, name }: ParsedFile): Sections {
  const copy = document.clone() as ParsedFile["document"];
  visit(copy, {
    Pair(_, pair) {
      const { value } = pair;
      if (value === null) pair.value = new Scalar(marker);
      else if (isScalar(value) && value.value === null && value.source === "" && value.tag === undefined)
        value.value = marker;
    },
  });
  const sections = withPrefixes(mapOf(mapOf(yamlValue(copy, { text, what: name }))["config"]));
  return Object.fromEntries(Object.entries(sections).filter(([key]) => key.startsWith(`${sectionPrefix}:`)));
}

/** @param by undefined leaves those keys out */
function replaceMarkers(value: unknown, by: null | undefined): unknown {
  if (value === marker) return by;
  if (!isMapping(value)) return value;
  const entries = Object.entries(mapValues(value, (item) => replaceMarkers(item, by)));
  return Object.fromEntries(entries.filter(([, item]) => item !== undefined));
}

function removedVolumes(intended: Sections, actual: Sections): string[] {
  const claimsIn = (value: unknown): number =>
    JSON.stringify(value ?? null).match(/"(storageGiB|persistentVolumeClaim|volumeMounts)":(?!null)/g)?.length ?? 0;
  const ofServices = Object.entries(mapOf(intended["quorum:services"])).flatMap(([name, service]) => {
    const { volumes, ...fields } = mapOf(service);
    const { volumes: remaining, ...remainingFields } = mapOf(mapOf(actual["quorum:services"])[name]);
    const removed = Object.entries(mapOf(volumes)).flatMap(([volume, settings]) => {
      const kept = mapOf(remaining)[volume];
      return kept === undefined || claimsIn(kept) < claimsIn(settings) ? [volume] : [];
    });
    return [...removed, ...(claimsIn(remainingFields) < claimsIn(fields) ? ["*"] : [])].map(
      (each) => `${name}/${each}`,
    );
  });
  return [...ofServices, ...(claimsIn(actual["quorum:patches"]) < claimsIn(intended["quorum:patches"]) ? ["*/*"] : [])];
}
