import * as pulumi from "@pulumi/pulumi";
import { isSecure, pathPart, type ValuePath } from "../../config/encrypted.ts";
import { isSecretText } from "../../config/plain-secrets.ts";
import { givenKubeconfig, inProgram, kubeconfigKey, type ProgramRecord } from "../../config/program-record.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { isPlainMapping } from "../../plan/objects/index.ts";
import {
  attempt,
  isMapping,
  mapOf,
  parseYaml,
  present,
  type Problem,
  problemAt,
  refuse,
} from "../../plan/util/index.ts";
import { knownValue } from "../known-value.ts";

/** The `config` of `deploy()` once its outputs have resolved. */
export interface ResolvedConfig extends ProgramRecord {
  /** The values that a preview does not know, which `sections` lacks. A list is unknown as a whole. */
  readonly unknown: readonly ValuePath[];
}

/** A path in the sections as the user has written it: `config.backup.password`. */
export const argumentName = (path: ValuePath): string => `config${withoutPrefix(path).map(pathPart).join("")}`;

export const withoutPrefix = (path: ValuePath): ValuePath =>
  path.map((name, index) => (index === 0 ? name.slice(sectionPrefix.length + 1) : name));

interface Place {
  readonly path: ValuePath;
  /** The path as a key of `ProgramRecord.secrets`. */
  readonly key: string;
  readonly isSecret: boolean;
  /** The path of the outermost list around it. */
  readonly list?: ValuePath;
}

/** Far more than any stack file has, and reached at once by an object that contains itself. */
const maxDepth = 64;

/**
 * Waits for all outputs and promises of `config`.
 *
 * @throws InputError with each value that a stack file cannot have
 */
export async function resolveConfig(config: unknown, stack: string): Promise<ResolvedConfig> {
  const secrets: Record<string, string> = {};
  const unknown = new Set<ValuePath>();
  const problems: Problem[] = [];
  const reject = ({ path }: Place, value: string, rule: string, fix: string): undefined =>
    void problems.push(problemAt(argumentName(path), { value, rule, fix }));

  async function visit(value: unknown, at: Place): Promise<unknown> {
    const { path, key } = at;
    if (value instanceof Promise) return visit(await value, at);
    if (pulumi.Output.isInstance(value)) {
      const known = await knownValue(value.apply((content: unknown) => ({ content })));
      if (known === undefined) return void unknown.add(at.list ?? path);
      return visit(known.content, { ...at, isSecret: at.isSecret || (await pulumi.isSecret(value)) });
    }
    if (value === undefined) return undefined;
    if (path.length === 0 && !isPlainMapping(value))
      return reject(at, "no mapping", "it has the sections of a stack file", "write config: { services: { … } }");
    if (/^quorum:(extends|ephemeral)$/.test(key))
      return reject(at, "set", "it decides how the stack's files are read", "move it to the stack file");
    if (key === kubeconfigKey && isMapping(value)) return visit(pulumi.jsonStringify(value), at);
    if (key === kubeconfigKey && typeof value === "string" && /\n|^\s*\{/.test(value)) {
      secrets[key] = value;
      return givenKubeconfig(stack);
    }
    if (value === null) return null;
    if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") {
      if (!at.isSecret && !(typeof value === "string" && isSecretText(withoutPrefix(path), value))) return value;
      secrets[key] = String(value);
      return { secure: inProgram };
    }
    if (path.length > maxDepth)
      throw new Error(`${argumentName(path.slice(0, 4))} of deploy() contains itself; pass only its values`);
    if (Array.isArray(value)) return visitList(value, at);
    if (isSecure(value)) return reject(at, "{ secure: … }", "only a stack file has that", "pass pulumi.secret(VALUE)");
    if (isPlainMapping(value)) return visitMapping(value, at);
    const kind = pulumi.Resource.isInstance(value) ? "a resource" : "no plain value";
    return reject(at, kind, "it must be text, a number, a boolean, a list or a mapping", "pass one, or its output");
  }

  async function visitList(items: readonly unknown[], at: Place): Promise<unknown> {
    const { path, key, list = path } = at;
    const known: unknown[] = [];
    for (const item of items) {
      const index = known.length;
      const plain = await visit(item, { ...at, list, path: [...path, String(index)], key: `${key}[${index}]` });
      if (plain !== undefined) known.push(plain);
    }
    return unknown.has(list) ? undefined : known;
  }

  async function visitMapping(fields: object, at: Place): Promise<unknown> {
    const entries: [string, unknown][] = [];
    for (const [name, item] of Object.entries(fields)) {
      const section = at.path.length === 0 ? `${sectionPrefix}:${name}` : undefined;
      const below = { ...at, path: [...at.path, section ?? name], key: section ?? `${at.key}${pathPart(name)}` };
      entries.push([section ?? name, await visit(item, below)]);
    }
    return present(Object.fromEntries(entries));
  }

  const sections = mapOf(await visit(config, { path: [], key: "", isSecret: false }));
  refuse("the arguments of deploy()", problems);
  return { sections, secrets, unknown: [...unknown] };
}

/** The context of a kubeconfig's content. Unlike that of a user's file, it is the same on every machine. */
export const currentContext = (kubeconfig: string): unknown =>
  mapOf(attempt(() => parseYaml(kubeconfig, "the kubeconfig")))["current-context"];
