import { isDeepStrictEqual } from "node:util";
import { isTypedMap, pairsOf, stringsOf, type Typed, type TypedMap } from "./compose-file.ts";
import { targetOf } from "./mounts.ts";

/** Keys of a service whose values are replaced as a whole. */
const replaced = /^(command|entrypoint|healthcheck\.test|ulimits\.\w+)$/;
/** Mappings that can also be written as lists of `NAME=value`. */
const paired = /^(environment|annotations|sysctls|(build\.|deploy\.)?labels|build\.(args|additional_contexts))$/;
/** Lists that can also be written as one string, or as a mapping. */
const listed = /^(env_file|label_file|dns|dns_opt|dns_search|tmpfs|(build\.)?extra_hosts)$/;

/**
 * Merges one part of a Compose file over another: mappings by field, lists by concatenation.
 *
 * @param path location of the part, from the top of the file
 * @see https://docs.docker.com/reference/compose-file/merge/
 */
export function merged(below: Typed | undefined, above: Typed, path: readonly string[] = []): Typed {
  const key = path[0] === "services" ? path.slice(2).join(".") : "";
  if (below === undefined || below === null || replaced.test(key)) return above;
  if (above === null) return below;
  if (paired.test(key)) return Object.fromEntries([...pairsOf(below), ...pairsOf(above)]);
  const [first, second] = [longForm(below, key), longForm(above, key)];
  if (isTypedMap(first) && isTypedMap(second)) {
    const both = Object.entries(second).map(([name, item]) => [name, merged(first[name], item, [...path, name])]);
    return { ...first, ...(Object.fromEntries(both) as TypedMap) };
  }
  if (!Array.isArray(first) || !Array.isArray(second)) return above;
  const all = [...(first as Typed[]), ...(second as Typed[])];
  // Compose selects among them only after `extends`.
  if (key === "volumes") return all;
  return [...new Map(all.map((item) => [identityOf(item, key) ?? JSON.stringify(item), item])).values()];
}

function longForm(value: Typed, key: string): Typed {
  if (listed.test(key))
    return isTypedMap(value)
      ? Object.entries(value).flatMap(([name, items]) => stringsOf(items).map((item) => `${name}=${item}`))
      : typeof value === "string"
        ? [value]
        : value;
  if (isTypedMap(value)) return value;
  if (key === "build") return { context: value };
  if (key !== "depends_on" && key !== "networks") return value;
  const item = key === "depends_on" ? { condition: "service_started", required: "true" } : null;
  return Object.fromEntries(stringsOf(value).map((name) => [name, item]));
}

/** An entry of a list replaces an earlier one with the same identity: nothing else can be mounted at its place. */
function identityOf(item: Typed, key: string): string | undefined {
  const field = (name: string) => stringsOf(isTypedMap(item) ? item[name] : item)[0];
  if (key === "devices") return targetOf(item);
  if (key === "env_file") return field("path");
  if (key !== "secrets" && key !== "configs") return undefined;
  const target = field("target") ?? field("source") ?? "";
  return target.startsWith("/") ? target : `${key === "secrets" ? "/run/secrets" : ""}/${target}`;
}

/** A service with the last of its mounts for each place. */
export function withLastMounts(keys: Typed): Typed {
  if (!isTypedMap(keys) || !Array.isArray(keys["volumes"])) return keys;
  return {
    ...keys,
    volumes: [...new Map((keys["volumes"] as Typed[]).map((item) => [targetOf(item), item])).values()],
  };
}

/** A service without the mounts that its base in the same file has too: Compose leaves these in the base's order. */
export function withoutRepeatedMounts(keys: TypedMap, base: Typed | undefined): TypedMap {
  const inherited = isTypedMap(base) ? base["volumes"] : undefined;
  if (!Array.isArray(keys["volumes"]) || !Array.isArray(inherited)) return keys;
  return {
    ...keys,
    volumes: (keys["volumes"] as Typed[]).filter((item) => !inherited.some((other) => isDeepStrictEqual(item, other))),
  };
}

/** Removes the keys that a later file marks with `!reset` or `!override`. */
export function without(content: TypedMap, paths: readonly (readonly string[])[]): TypedMap {
  return Object.fromEntries(
    Object.entries(content).flatMap(([key, value]) => {
      const inside = paths.filter(([first]) => first === key).map((path) => path.slice(1));
      if (inside.some((path) => path.length === 0)) return [];
      return [[key, inside.length > 0 && isTypedMap(value) ? without(value, inside) : value]];
    }),
  );
}
