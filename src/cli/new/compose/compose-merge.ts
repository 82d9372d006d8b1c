import { isTypedMap, pairsOf, stringsOf, type Typed, type TypedMap } from "./compose-file.ts";
import { targetOf } from "./mounts.ts";

/** Lists that are replaced as a whole, not concatenated. */
const replacedLists = new Set(["command", "entrypoint", "test"]);
/** Mappings that can also be written as lists of `NAME=value`. */
const paired = new Set(["environment", "labels", "args", "annotations", "sysctls"]);
/** Mappings that can also be written as lists of names. */
const named = new Set(["depends_on", "networks"]);

/**
 * Merges one part of a Compose file over another: mappings by field, lists by concatenation.
 *
 * @param key key of the part
 * @see https://docs.docker.com/reference/compose-file/merge/
 */
export function merged(below: Typed | undefined, above: Typed, key: string): Typed {
  if (below === undefined || below === null) return above;
  if (above === null) return below;
  if (paired.has(key)) return Object.fromEntries([...pairsOf(below), ...pairsOf(above)]);
  if (named.has(key) && (isTypedMap(below) || isTypedMap(above)))
    return mergedMaps(mapOfNames(below, key), mapOfNames(above, key));
  if (isTypedMap(below) && isTypedMap(above)) return mergedMaps(below, above);
  if (!Array.isArray(below) || !Array.isArray(above) || replacedLists.has(key)) return above;
  const all = [...(below as Typed[]), ...(above as Typed[])];
  // Nothing else can be mounted at the same place.
  const locationOf = (item: Typed) => (key === "volumes" ? targetOf(item) : undefined) ?? JSON.stringify(item);
  return [...new Map(all.map((item) => [locationOf(item), item])).values()];
}

function mergedMaps(below: TypedMap, above: TypedMap): TypedMap {
  return {
    ...below,
    ...Object.fromEntries(Object.entries(above).map(([key, item]) => [key, merged(below[key], item, key)])),
  };
}

function mapOfNames(names: Typed, key: string): TypedMap {
  const item = key === "depends_on" ? { condition: "service_started" } : null;
  return isTypedMap(names) ? names : Object.fromEntries(stringsOf(names).map((name) => [name, item]));
}
