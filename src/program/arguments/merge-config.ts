import * as pulumi from "@pulumi/pulumi";
import { encryptedOf, encryptedPaths, mapSecrets, type ValuePath, withEncrypted } from "../../config/encrypted.ts";
import { flatten } from "../../config/overrides.ts";
import { parseConfig, parseValue } from "../../config/parse.ts";
import { mergeProgram, type ProgramRecord, type Sections } from "../../config/program-record.ts";
import { isEncryptedProblem } from "../../config/secret-problems.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { InputError, mapOf, mapValues, type Problem, problemAt, valueAt, withoutKeys } from "../../plan/util/index.ts";
import { secretKeys } from "../load-config.ts";
import { withoutPrefix } from "./resolve-config.ts";

/** A copy with another value at a path of mappings. */
export function withValue(sections: unknown, [first, ...rest]: ValuePath, value: unknown): Sections {
  if (first === undefined) return value as Sections;
  return { ...mapOf(sections), [first]: withValue(mapOf(sections)[first], rest, value) };
}

/** The sections of the running stack with these merged over them. Only the program's secrets are `{ secure: … }`. */
export function mergedSections(program: Sections): Sections {
  const own = Object.entries(pulumi.runtime.allConfig()).filter(([key]) => key.startsWith(`${sectionPrefix}:`));
  return mergeProgram(mapValues(Object.fromEntries(own), parseValue), program, pulumi.getStack());
}

interface Merged {
  readonly sections: Sections;
  readonly secretSections: readonly string[];
  readonly encrypted: readonly ValuePath[];
}

function merge({ sections: program, secrets }: ProgramRecord): Merged {
  const marked = mergedSections(program);
  const ofFile = (encryptedOf(pulumi.runtime.allConfig()) ?? []).map(([name, ...path]) => [
    `${sectionPrefix}:${name}`,
    ...path,
  ]);
  // If Pulumi has not said where a section's secrets are, any of its strings may be one, and paths would deny that.
  const vague = secretKeys().filter((key) => !ofFile.some(([section]) => section === key));
  const stays = (path: ValuePath) => typeof valueAt(marked, path) === "string" && valueAt(program, path) === undefined;
  const encrypted = [...ofFile.filter(stays), ...encryptedPaths(marked)].filter(([key = ""]) => !vague.includes(key));
  return {
    sections: mapValues(marked, (value, key) =>
      mapSecrets(value, key, (_, at) => secrets[at] ?? `unset:${at.slice(sectionPrefix.length + 1)}`),
    ),
    secretSections: [...new Set([...vague, ...encrypted.map(([key = ""]) => key)])],
    encrypted,
  };
}

/** Merges the program's values into those of the running stack. A secret without a value gets the placeholder of a render. */
export function applyConfig(record: ProgramRecord): void {
  const { sections, secretSections, encrypted } = merge(record);
  const values = {
    ...withoutKeys(pulumi.runtime.allConfig(), ...Object.keys(record.sections)),
    ...mapValues(sections, flatten),
  };
  // A section whose secrets are at unknown places counts as encrypted as a whole.
  const vague = secretSections.filter((key) => !encrypted.some(([section]) => section === key)).map((key) => [key]);
  pulumi.runtime.setAllConfig(withEncrypted(values, encrypted.length === 0 ? [] : [...encrypted, ...vague]), [
    ...secretSections,
  ]);
}

/** The problems of the running stack with these sections of the program, whatever the values of their secrets are. */
export function configProblems(program: Sections): Problem[] {
  const { sections, secretSections, encrypted } = merge({ sections: program, secrets: {} });
  const nameOf = (key: string): string => key.slice(sectionPrefix.length + 1);
  const raw = Object.fromEntries(Object.entries(sections).map(([key, value]) => [nameOf(key), value]));
  try {
    parseConfig(raw, { secretSections: secretSections.map(nameOf), encrypted: encrypted.map(withoutPrefix) });
    return [];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.problems.map((problem) =>
      isEncryptedProblem(problem)
        ? problemAt(problem.key, {
            value: "a secret output",
            rule: problem.rule ?? "",
            fix: "pass pulumi.unsecret(OUTPUT)",
          })
        : problem,
    );
  }
}
