import { isSecure, pathPart, type ValuePath } from "../../config/encrypted.ts";
import { applyOverrides } from "../../config/overrides.ts";
import type { Config } from "../../config/parse.ts";
import { isSecretText } from "../../config/plain-secrets.ts";
import { isSecretItself } from "../../config/secret-keys.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import { isEncrypted } from "../../engine/stack-file/stack-secrets.ts";
import { appNamespaceRoles, namespaceRoleOf } from "../../plan/calls/index.ts";
import { hashedMark, passwordHash } from "../../plan/services/index.ts";
import { isMapping, mapValues, valueAt } from "../../plan/util/index.ts";
import type { Sections } from "./release.ts";
import { inProgram } from "../../config/program-record.ts";

/** A secret of a stack file. */
export interface SecretKey {
  /** As in messages and in the store: `services.web.secrets.env.API_KEY`. */
  readonly key: string;
  readonly path: ValuePath;
  /** How the file has it: as `{ secure: unset }`, as a ciphertext, in an environment of Pulumi or its program, or in plain text or a file. */
  readonly form: "unset" | "encrypted" | "environment" | "program" | "plain";
}

export function secretsInSections(sections: Sections): SecretKey[] {
  const find = (value: unknown, path: ValuePath, key: string): SecretKey[] => {
    if (isSecure(value)) return [{ key, path, form: formOf(valueAt(value, ["secure"])) }];
    if (isMapping(value) && "file" in value && isSecretItself(path)) return [{ key, path, form: "plain" }];
    if (Array.isArray(value))
      return value.flatMap((item, index) => find(item, [...path, String(index)], `${key}[${index}]`));
    if (isMapping(value))
      return Object.entries(value).flatMap(([name, item]) => find(item, [...path, name], `${key}${pathPart(name)}`));
    const isPlain = (typeof value === "string" || typeof value === "number") && isSecretText(path, String(value));
    return isPlain ? [{ key, path, form: "plain" }] : [];
  };
  return Object.entries(sections).flatMap(([section, value]) => {
    const name = section.slice(sectionPrefix.length + 1);
    return section.startsWith(`${sectionPrefix}:`) ? find(value, [name], name) : [];
  });
}

function formOf(content: unknown): SecretKey["form"] {
  if (content === "in an environment") return "environment";
  if (content === inProgram) return "program";
  return isEncrypted(content) ? "encrypted" : "unset";
}

/** The secrets of a stack as this run deploys it. */
export const secretsOf = (stack: Stack): SecretKey[] =>
  secretsInSections(applyOverrides(stack.sections(), stack.options));

/** The stack with these values, also for keys that its file has encrypted or in plain text. */
export function withValues(stack: Stack, values: ReadonlyMap<string, string>): Stack {
  const { knownSecrets = [] } = stack.options;
  const known = stack.with({ knownSecrets: new Map([...knownSecrets, ...values]) });
  const written = secretsOf(stack).filter(
    ({ key, form }) => values.has(key) && ["plain", "environment"].includes(form),
  );
  if (written.length === 0) return known;
  return known.changed((sections) =>
    written.reduce(
      (all, { path: [name, ...path] }) => markedAt(all, [`${sectionPrefix}:${name}`, ...path]) as Sections,
      sections,
    ),
  );
}

/** A value with `{ secure: unset }` at a path, if that exists. */
function markedAt(value: unknown, [first, ...rest]: ValuePath): unknown {
  if (first === undefined) return { secure: "unset" };
  const mark = (item: unknown, name: string | number) => (String(name) === first ? markedAt(item, rest) : item);
  if (Array.isArray(value)) return value.map(mark);
  return isMapping(value) ? mapValues(value, mark) : value;
}

/** The values that a render has for these secrets. */
export const placeholdersFor = (secrets: readonly SecretKey[]): Map<string, string> =>
  new Map(secrets.map(({ key }) => [key, `unset:${key}`]));

/** Whether only the machine that deploys uses a secret: for SSH, or to build and push images. */
export const staysOnMachine = ({ key }: SecretKey): boolean =>
  /^(controlPlane\.ssh|images\.builds|delivery)\b/.test(key);

/**
 * The namespace whose store has a secret: that of the objects with its value, so that it has no new readers. Undefined for a secret that is
 * also needed without the cluster, such as the password of the backups, and for one that may end up in any namespace.
 */
export function storeNamespaceOf({ path }: SecretKey, config: Config): string | undefined {
  const [section, name = ""] = path;
  const { namespaces } = config;
  switch (section) {
    case "services":
    case "jobs": {
      const item = config[section][name];
      return item && namespaces[namespaceRoleOf(item)];
    }
    case "charts":
    case "manifests":
      return config[section][name]?.namespace;
    case "images":
      return name === "pull" ? namespaces.apps : undefined;
    case "monitoring":
    case "registry":
      return namespaces[section];
    default:
      return undefined;
  }
}

/** All namespaces in which a stack can have a store. */
export function storeNamespaces({ namespaces, charts, manifests, prepared }: Config): string[] {
  if (prepared === true) return [namespaces.apps];
  const roles = [...Object.values(appNamespaceRoles), "monitoring", "registry"] as const;
  const entries = [...Object.values(charts), ...Object.values(manifests)];
  return [...roles.map((role) => namespaces[role]), ...entries.flatMap(({ namespace }) => namespace ?? [])];
}

/** The service, or the page of dashboards, and the user of a password of `basicAuth`. */
export function basicAuthOf({ path }: SecretKey): { readonly service: string; readonly user: string } | undefined {
  const [section, service = "", ingress, field, user = ""] = path;
  const hasIngress = section === "services" || section === "monitoring";
  return hasIngress && ingress === "ingress" && field === "basicAuth" ? { service, user } : undefined;
}

/** A value as the stack's objects have it, which is all that is stored and compared. They have only the hash of a password of `basicAuth`. */
export function clusterForm(secret: SecretKey, value: string, config: Config): string {
  if (secret.key === "backup.repository") return value.replace(/[:/]+$/, "");
  const login = basicAuthOf(secret);
  if (login === undefined) return value;
  return hashedMark + passwordHash(`${storeNamespaceOf(secret, config) ?? ""}/${login.service}`, login.user, value);
}
