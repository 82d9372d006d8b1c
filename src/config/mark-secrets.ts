import * as pulumi from "@pulumi/pulumi";
import { inlineSecret } from "../../components/workload/inline-secrets.ts";
import { mapOf, mapValues, valueAt } from "../plan/util/index.ts";
import { encryptedStrings, type StoredConfig, type ValuePath } from "./encrypted.ts";
import { always, isInline, steps, whereEncrypted, type WithSecrets } from "./secret-keys.ts";
import type { Raw } from "./values.ts";

/**
 * Marks the secrets of a configuration, so that no state, log or diff shows them.
 *
 * @param parse reads other sections as `config` was read
 * @param inPlace whether inline secrets stay where they are written, and get no Secret
 */
export function withSecrets<Config extends object>(
  config: Config,
  stored: StoredConfig,
  parse: (raw: Raw) => Config,
  inPlace: boolean,
): WithSecrets<Config> {
  const inline = stored.secretSections
    .flatMap((section) => encryptedStrings(stored, section) ?? [])
    .filter(({ path }) => isInline(path));
  // Placeholders show which keys inherit a secret. Its value does not, as a plain one can be equal to it.
  const traced = inline.every(({ text }) => isPlaceholder(text)) ? config : parse(withPlaceholders(stored.raw, inline));
  const all = always.reduce<unknown>((marked, path) => mark(marked, path, (text) => pulumi.secret(text)), config);
  return steps(whereEncrypted).reduce((marked, pattern) => {
    const strings = encryptedStrings(stored, pattern[0] ?? "")?.map(({ text }) => text);
    return mark(marked, pattern, (text, path) => {
      if (strings?.includes(text) === false) return text;
      if (strings === undefined || !isInline(path)) return pulumi.secret(text);
      if (!isPlaceholder(valueAt(traced, path))) return text;
      return inPlace ? pulumi.secret(text) : inlineSecret(text);
    });
  }, all) as WithSecrets<Config>;
}

const isPlaceholder = (value: unknown): boolean => typeof value === "string" && value.startsWith("unset:");

function withPlaceholders(raw: Raw, secrets: readonly { readonly path: ValuePath }[]): Raw {
  return mapOf(secrets.reduce<unknown>((all, { path }) => mark(all, path, () => `unset:${path.join(".")}`), raw));
}

function mark(
  value: unknown,
  [key, ...rest]: ValuePath,
  change: (text: string, path: ValuePath) => unknown,
  path: ValuePath = [],
): unknown {
  if (key === undefined) return typeof value === "string" ? change(value, path) : value;
  if (typeof value !== "object" || value === null || pulumi.Output.isInstance(value)) return value;
  const visit = (item: unknown, name: string | number): unknown =>
    key === "*" || key === String(name) ? mark(item, rest, change, [...path, String(name)]) : item;
  return Array.isArray(value) ? value.map(visit) : mapValues(value, visit);
}
