import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { withRemovedVolumes } from "../config/data-rules.ts";
import { checkEmptyKeys } from "../config/empty-keys.ts";
import { encryptedPaths, mapSecrets } from "../config/encrypted.ts";
import { composeSections, isComposed, readBases, replacedWarning } from "../config/extends.ts";
import { flatten } from "../config/overrides.ts";
import { parseValue } from "../config/parse.ts";
import { projectDefaults } from "../config/project-defaults.ts";
import type { StackFile } from "../config/stack-file.ts";
import { sectionPrefix, withPrefixes } from "../config/stack-keys.ts";
import { rememberStackFiles, withLineNumbers } from "../config/stack-lines.ts";
import { mapValues, type Problem, problemAt, refuse, withoutKeys } from "../plan/util/index.ts";
import { overwriteConfig } from "./load-config.ts";

/**
 * For Pulumi's own commands, which know nothing of `quorum:extends`: merges the values that the CLI has passed over those of the bases.
 *
 * @param file the stack's usual file, to which the bases are relative
 * @param own its content, unless the stack has another one
 */
export function mergeBases(file: string, stack: string, own: StackFile | undefined): void {
  const values = pulumi.runtime.allConfig();
  const projectFile = join(dirname(file), "Pulumi.yaml");
  const defaults = existsSync(projectFile) ? projectDefaults(projectFile).defaults : {};
  const written = withPrefixes(own?.config ?? {});
  // The CLI passes a value of Pulumi.yaml wherever the stack's own file has none.
  const isOwn = (key: string) =>
    key.startsWith(`${sectionPrefix}:`) &&
    (key in written || !(key in defaults) || (own === undefined && defaults[key] !== values[key]));
  const keys = Object.keys(values).filter(isOwn);
  const sections = Object.fromEntries(keys.map((key) => [key, parseValue(values[key] ?? "")]));
  const { merged, emptyKeys } = withLineNumbers(() => {
    if (!isComposed(sections)) return { merged: sections, emptyKeys: undefined };
    const bases = readBases(file, { ...values, ...sections }, pulumi.getProject());
    const files = [...bases, ...(own ? [own] : [])];
    rememberStackFiles(files, stack);
    const found = checkEmptyKeys(files, stack, values["quorum:edition"]);
    const secrets = new Set(encryptedPaths(written).map((path) => JSON.stringify(path)));
    const all = composeSections(bases, sections, stack, (path) => secrets.has(JSON.stringify(path)));
    refuse("the configuration of this stack", unsetProblems(all));
    return { merged: all, emptyKeys: found };
  });
  for (const warning of emptyKeys?.warnings ?? []) void pulumi.log.warn(warning);
  for (const [key, text] of Object.entries(defaults)) {
    const warning = replacedWarning(key, text, merged);
    if (warning !== undefined) void pulumi.log.warn(warning);
  }
  if (merged !== sections)
    overwriteConfig(withRemovedVolumes({ ...withoutKeys(values, ...keys), ...mapValues(merged, flatten) }, emptyKeys));
}

/** The CLI has decrypted all secrets of the stack's own file. */
function unsetProblems(sections: Readonly<Record<string, unknown>>): Problem[] {
  const paths: string[] = [];
  for (const [key, value] of Object.entries(sections)) mapSecrets(value, key, (_, path) => paths.push(path));
  return paths.map((path) =>
    problemAt(path, {
      value: "{ secure: unset }",
      rule: "this stack needs its own value",
      fix: `run pulumi config set --secret --path '${path}'`,
    }),
  );
}
