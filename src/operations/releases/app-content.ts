import { isSecure } from "../../config/encrypted.ts";
import { fileText } from "../../config/schema/file-text.ts";
import { isSecretItself } from "../../config/secret-keys.ts";
import { attempt, isMapping, mapValues, present, valueAt } from "../../plan/util/index.ts";
import { appSections, type Release, type Sections } from "../records/release.ts";

type Path = readonly string[];

const placeholder = { secure: "unset" };

/** The app's sections of a stack, with the content of its files, and a placeholder for each value that is declared as a secret. */
export function appContent(sections: Sections): Sections {
  return present(Object.fromEntries(appSections.map((key) => [key, contentOf(sections[key], [nameOf(key)])])));
}

const nameOf = (section: string): string => section.replace(/^\w+:/, "");

/** Whether a path is that of a secret, or below one, as a variable in the form of a list is. */
const isDeclared = (path: Path): boolean => path.some((_, index) => isSecretItself(path.slice(0, index + 1)));

/** The path in `config: { NAME: { file: PATH } }`. */
function configFile(value: unknown, path: Path): string | undefined {
  const file = isMapping(value) && path.at(-2) === "config" ? value["file"] : undefined;
  return typeof file === "string" ? file : undefined;
}

function contentOf(value: unknown, path: Path): unknown {
  if (isSecure(value)) return placeholder;
  const file = configFile(value, path);
  if (file !== undefined) return attempt(() => fileText(file)) ?? value;
  if (Array.isArray(value)) return value.map((item, index) => contentOf(item, [...path, String(index)]));
  if (isMapping(value)) return mapValues(value, (item, key) => contentOf(item, [...path, key]));
  const isReference = !isSecretItself(path) && ["name", "file"].includes(path.at(-1) ?? "");
  return isDeclared(path) && !isReference ? placeholder : value;
}

/** All that a release knows of its configuration. */
export const wholeConfig = ({ config, app }: Pick<Release, "config" | "app">): Sections => ({ ...config, ...app });

/**
 * The keys whose values a release does not have, if its app is not stored: files, and plain text that looked like a secret.
 *
 * @param file the sections of the stack file, which show the keys that are secrets
 */
export function unrestorableKeys({ config, app }: Release, file: Sections): string[] {
  const find = (value: unknown, path: Path, section: string): string[] => {
    const isSecret = () => isDeclared(path) || isSecure(valueAt(file[section], path.slice(1)));
    if (isSecure(value)) return isSecret() ? [] : [path.join(".")];
    if (configFile(value, path) !== undefined) return [path.join(".")];
    if (typeof value !== "object" || value === null) return [];
    return Object.entries(value).flatMap(([key, item]) => find(item, [...path, key], section));
  };
  return app === undefined ? appSections.flatMap((key) => find(config[key], [nameOf(key)], key)) : [];
}
