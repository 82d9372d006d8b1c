import { existsSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, relative, resolve, sep } from "node:path";
import { isMapping, type Problem, problemAt, refuse, withoutKeys } from "../plan/util/index.ts";
import { isSecure, mapSecrets } from "./encrypted.ts";
import { asEphemeral, ephemeralKey } from "./ephemeral.ts";
import { readStackFile, type StackFile } from "./stack-file.ts";
import { sectionPrefix, withPrefixes } from "./stack-keys.ts";
import { withLineNumbers } from "./stack-lines.ts";
import { inheritedByTenant } from "./tenant.ts";

type Sections = Readonly<Record<string, unknown>>;

export const extendsKey = `${sectionPrefix}:extends`;

/** A file that a stack extends. */
export interface Base extends StackFile {
  readonly sections: Sections;
}

/** Whether a stack's sections are merged with others, and have `${stack}` replaced. */
export const isComposed = (own: Sections): boolean =>
  Object.hasOwn(own, extendsKey) || Object.hasOwn(own, ephemeralKey);

/**
 * Reads the files that a stack's file extends, and theirs: each once, and after those that it extends.
 *
 * @param own the sections of `file`
 * @throws InputError for a missing file, a cycle, and keys that a stack cannot inherit
 */
export function readBases(file: string, own: Sections, projectName: string, readFile = readStackFile): Base[] {
  const bases = new Map<string, Base>();
  const nameOf = (path: string) => relative(dirname(file), path).replaceAll(sep, "/");
  const visit = (path: string, sections: Sections, chain: readonly string[]): void => {
    const value = sections[extendsKey] ?? [];
    const fail = (rule: string, fix: string, shown: unknown = value) =>
      refuse(nameOf(path), [problemAt(extendsKey, { value: JSON.stringify(shown), rule, fix })]);
    for (const name of [value].flat() as unknown[]) {
      if (typeof name !== "string" || name === "")
        return fail("it must be a file, or a list of files", "write [base.yaml]");
      const base = resolve(dirname(path), name);
      if (!existsSync(base) || !statSync(base).isFile())
        fail(`there is no file ${nameOf(base)}`, `write a path relative to ${basename(path)}`, name);
      const real = realpathSync(base);
      if (chain.includes(real)) {
        const cycle = [...chain.slice(chain.indexOf(real)), real].map((each) => basename(each)).join(" → ");
        fail(`that is a cycle: ${cycle}`, "remove one of these", name);
      }
      if (bases.has(real)) continue;
      const read = readFile(base, projectName, nameOf(base));
      const found = { ...read, sections: withPrefixes(read.config) };
      withLineNumbers(() => refuse(read.name, [...read.problems, ...notInherited(found, own)]), [read]);
      withLineNumbers(() => visit(base, found.sections, [...chain, real]), [read]);
      bases.set(real, found);
    }
  };
  visit(file, own, [existsSync(file) ? realpathSync(file) : file]);
  return [...bases.values()];
}

/** Pulumi reads these itself, and knows nothing of `extends`. */
function notInherited({ sections, hasEnvironment }: Base, own: Sections): Problem[] {
  const others = Object.keys(sections).filter(
    (key) => !key.startsWith(`${sectionPrefix}:`) && !Object.hasOwn(own, key),
  );
  return [...others, ...(hasEnvironment ? ["environment"] : [])].map((key) =>
    problemAt(key, {
      rule: `cannot be inherited, unlike keys of ${sectionPrefix}:`,
      fix: "move it to each stack's file",
    }),
  );
}

/**
 * A stack's sections, merged over those of its bases.
 *
 * @param isSecret whether a string of `own` is a decrypted secret, which stays as it is
 * @throws InputError for a secret that is encrypted with another stack's key, and for what an ephemeral stack must not have
 */
export function composeSections(
  bases: readonly Base[],
  own: Sections,
  stack: string,
  isSecret: (path: readonly string[]) => boolean = () => false,
): Sections {
  if (!isComposed(own)) return own;
  const inherited = bases.map(({ sections }) => {
    const ours = Object.entries(sections).filter(([key]) => key.startsWith(`${sectionPrefix}:`));
    return withStackName(
      mapSecrets(Object.fromEntries(ours), "", (text) => ({ secure: text === "unset" ? text : foreign })),
      stack,
    );
  });
  const layers = [...inherited, withStackName(own, stack, isSecret)];
  const merged = withoutKeys(mergeLayers(layers), extendsKey);
  const problems: Problem[] = [];
  const fix = "write { secure: unset } there, and set the value for each stack";
  for (const [key, value] of Object.entries(merged))
    mapSecrets(value, key, (text, at) => {
      if (text === foreign)
        problems.push(
          problemAt(at, { rule: "is encrypted in an extended file, with a key that this stack does not have", fix }),
        );
    });
  refuse("the configuration of this stack", problems);
  return asEphemeral(merged, stack);
}

const foreign = Symbol("a secret of another stack");

/** Below these, null is a value: it removes a field that quorum or a chart generates. */
const keepsNull =
  /^quorum:(patches\n[^\n]+|(services|jobs|manifests|charts)\n[^\n]+\n(versions\n[^\n]+\n)?(pod|container|values)|(loadBalancer|ingress\nacme)\nvalues)\n/;

/** Merges the sections of files, each over the earlier ones. */
export const mergeLayers = (layers: readonly unknown[]): Sections =>
  layers.reduce((all, layer) => mergePatch(inheritedByTenant(all, layer), layer, []), {}) as Sections;

/** JSON Merge Patch (RFC 7396): mappings are merged by key, null removes one, and anything else replaces. */
function mergePatch(target: unknown, patch: unknown, path: readonly string[]): unknown {
  if (!isMapping(patch) || isSecure(patch)) return patch;
  // A tenant must get neither the owner's components, nor its receivers and its dead man's switch.
  const inherits = path.join() !== `${sectionPrefix}:monitoring` || patch["fromOwner"] !== true;
  const merged = new Map(inherits && isMapping(target) && !isSecure(target) ? Object.entries(target) : []);
  for (const [key, value] of Object.entries(patch)) {
    const at = [...path, key];
    // The Pulumi CLI reads a whole section's null as an empty string, and writes it back so.
    const removes = value === null || (value === "" && path.length === 0 && key.startsWith(`${sectionPrefix}:`));
    if (removes && !keepsNull.test(at.join("\n"))) merged.delete(key);
    else merged.set(key, mergePatch(merged.get(key), value, at));
  }
  return Object.fromEntries(merged);
}

/** Replaces `${stack}` in keys and strings; `$${stack}` is that text itself. */
export function withStackName(
  value: unknown,
  stack: string,
  isSecret: (path: readonly string[]) => boolean = () => false,
  path: readonly string[] = [],
): unknown {
  const replace = (text: string) =>
    text.replace(/\$?\$\{stack\}/g, (found) => (found.startsWith("$$") ? found.slice(1) : stack));
  const below = (item: unknown, key: string) => withStackName(item, stack, isSecret, [...path, key]);
  if (typeof value === "string") return isSecret(path) ? value : replace(value);
  if (Array.isArray(value)) return value.map((item, index) => below(item, String(index)));
  if (!isMapping(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [replace(key), below(item, key)]));
}

/** @param text the value of a key of Pulumi.yaml, as JSON if it is a mapping */
export function replacedWarning(key: string, text: string, sections: Sections): string | undefined {
  if (!key.startsWith(`${sectionPrefix}:`) || !text.startsWith("{") || !Object.hasOwn(sections, key)) return undefined;
  return `${key} of Pulumi.yaml has no effect, as the stack's own replaces all of it; to merge them, move it to a file of ${extendsKey}`;
}
