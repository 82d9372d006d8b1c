import { join } from "node:path/posix";
import { mapValues } from "../../plan/util/index.ts";
import { isTypedMap, type Typed, type TypedMap } from "./compose-file.ts";

/** Keys whose strings are paths, unless they are URLs. Lists do not count as a level. */
const paths =
  /^(services\.\*\.(build(\.context)?|env_file(\.path)?|label_file|build\.additional_contexts\.[^.]+)|(secrets|configs)\.\*\.file)$/;
/** Keys whose strings are names, unless they start with a dot. */
const pathsOrNames = /^(services\.\*\.volumes(\.source)?|volumes\.\*\.driver_opts\.device)$/;

/** The path of a file in a directory, both as a Compose file has them. */
export const within = (directory: string, path: string): string =>
  directory === "." || /^([/~]|[\w+-]+:|git@)/.test(path) ? path : join(directory, path);

/** The content of a file in another directory, with its paths relative to this one. */
export function moved(content: TypedMap, directory: string): TypedMap {
  const path = (text: string) => within(directory, text).replace(/^(?![/~]|\.\.?\/|[\w+-]+:|git@)/, "./");
  const move = (value: Typed, keys: readonly string[]): Typed => {
    if (value === null) return null;
    if (isTypedMap(value)) return mapValues(value, (item: Typed, name) => move(item, [...keys, name]));
    if (typeof value !== "string") return value.map((item) => move(item, keys));
    const key = keys.map((name, index) => (index === 1 ? "*" : name)).join(".");
    if (key === "services.*.build.additional_contexts") return value.replace(/(?<==).*/, path);
    if (paths.test(key)) return path(value);
    return pathsOrNames.test(key) ? value.replace(/^\.[^:]*/, path) : value;
  };
  return directory === "." ? content : (move(content, []) as TypedMap);
}
