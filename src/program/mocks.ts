import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { encryptedPaths, mapSecrets, withEncrypted } from "../config/encrypted.ts";
import { composeSections, readBases } from "../config/extends.ts";
import { offline } from "../config/offline.ts";
import { flatten } from "../config/overrides.ts";
import { parseValue } from "../config/parse.ts";
import { projectDefaults } from "../config/project-defaults.ts";
import { readStackFile } from "../config/stack-file.ts";
import { sectionPrefix, withPrefixes } from "../config/stack-keys.ts";
import { mapValues, refuse } from "../plan/util/index.ts";
import { projectRoot } from "../system/paths.ts";
import { isMocked, secretKeys } from "./load-config.ts";

/**
 * In a user's unit test, provides what `setMocks` lacks while `declare` runs: the stack's resource, which holds the transformations, and the
 * values of its files, with placeholders for secrets.
 */
export async function withMockedStack<Result>(declare: () => Promise<Result>): Promise<Result> {
  if (!isMocked()) return declare();
  const [given, givenSecrets] = [pulumi.runtime.allConfig(), secretKeys()];
  const sections = stackSections(given);
  const encrypted = encryptedPaths(sections);
  const values = mapValues(sections, (section, key) =>
    flatten(mapSecrets(section, key, (_, path) => `unset:${path.replace(`${sectionPrefix}:`, "")}`)),
  );
  const project = join(projectRoot, "Pulumi.yaml");
  const others = Object.fromEntries(Object.entries(given).filter(([key]) => !isSection(key)));
  const all = { ...(existsSync(project) && projectDefaults(project).defaults), ...values, ...others };
  if (pulumi.runtime.getStackResource() === undefined) await pulumi.runtime.runInPulumiStack(() => Promise.resolve({}));
  pulumi.runtime.setAllConfig(offline({ values: withEncrypted(all, encrypted) }).values, [
    ...givenSecrets,
    ...encrypted.map(([key = ""]) => key),
  ]);
  try {
    return await declare();
  } finally {
    // The next test's `setMocks` keeps the configuration.
    pulumi.runtime.setAllConfig(given, givenSecrets);
  }
}

const isSection = (key: string): boolean => key.startsWith(`${sectionPrefix}:`);

/** The sections that the test has set, or else those of the stack file, merged over their bases. */
function stackSections(given: Readonly<Record<string, string>>): Readonly<Record<string, unknown>> {
  const [project, stack] = [pulumi.getProject(), pulumi.getStack()];
  const file = join(projectRoot, `Pulumi.${stack}.yaml`);
  const set = Object.entries(given).flatMap(([key, text]) =>
    isSection(key) ? [[key, parseValue(text)] as const] : [],
  );
  const read = set.length === 0 && existsSync(file) ? readStackFile(file, project) : undefined;
  refuse(basename(file), read?.problems ?? []);
  const own = read === undefined ? Object.fromEntries(set) : withPrefixes(read.config);
  return composeSections(readBases(file, own, project), own, stack);
}
