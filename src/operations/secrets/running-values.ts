import { isDeepStrictEqual } from "node:util";
import { secretsInPlace } from "../../config/encrypted.ts";
import { isInline } from "../../config/secret-keys.ts";
import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import { type Kubectl, LiveObjects } from "../../engine/kubernetes/kubectl.ts";
import { identityOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { hasUnknown } from "../../engine/runtime/registration.ts";
import { renderObjects } from "../../engine/session/render-program.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import { isSecretPart, Placeholders } from "../../plan/delivery/index.ts";
import { hashedMark } from "../../plan/services/index.ts";
import { attempt, isMapping, listOf, mapOf, mapValues, parseYaml, valueAt } from "../../plan/util/index.ts";
import { rememberSecrets } from "../../system/secret-values.ts";
import { openSession } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { basicAuthOf, placeholdersFor, type SecretKey, secretsOf, withValues } from "../records/secret-keys.ts";

/** The value that an object of the cluster has for a secret. */
export interface RunningValue {
  readonly value: string;
  /** Such as `Secret apps/web-env`. */
  readonly object: string;
  readonly isInSecret: boolean;
}

type Match = readonly [key: string, value: string];

/** The values with which a stack runs, by key. A render shows where each secret is, and the cluster's objects have its value there. */
export async function readRunningValues(
  run: Run,
  kubectl: Kubectl,
  secrets: readonly SecretKey[],
): Promise<Map<string, RunningValue>> {
  const values = await readValues(run, kubectl, secrets, false);
  // Up to version 0.3.0, these were deployed in pod templates and ConfigMaps.
  const inPlace = secrets.filter(({ key, path }) => isInline(path) && !values.has(key));
  return new Map([...values, ...(await readValues(run, kubectl, inPlace, true))]);
}

async function readValues(
  run: Run,
  kubectl: Kubectl,
  secrets: readonly SecretKey[],
  inPlace: boolean,
): Promise<Map<string, RunningValue>> {
  if (secrets.length === 0) return new Map();
  const all = secretsOf(run.stack);
  const marked = all.filter(({ key, form }) => form !== "plain" || secrets.some((secret) => secret.key === key));
  const stack = withValues(run.stack, placeholdersFor(marked));
  const placeholders = new Placeholders(marked.map(({ key }) => key));
  const users = (await render(run, stack, inPlace))
    .filter((object) => object.kind === "Secret" || JSON.stringify(object).includes("unset:"))
    // A Secret has a value as it is, and so is preferred.
    .sort((a, b) => Number(a.kind === "Secret") - Number(b.kind === "Secret"));
  const live = new LiveObjects(await kubectl.get(users.map(identityOf)));
  const home = plainHome(stack.name, stack.config().owner);
  const found = users.flatMap((desired) => {
    const object = live.find(identityOf(desired));
    if (object === undefined || !isOurs(object.metadata.labels, home)) return [];
    const place = { object: nameOf(object), isInSecret: object.kind === "Secret" };
    const matches = [...match(contentOf(desired), contentOf(object), placeholders), ...hashesIn(object, secrets)];
    return matches.map(([key, value]) => [key, { value, ...place }] as const);
  });
  const values = new Map(found.filter(([key]) => secrets.some((secret) => secret.key === key)));
  rememberSecrets([...values.values()].map(({ value }) => value));
  return values;
}

const nameOf = ({ kind, metadata: { namespace = "", name } }: KubeObject): string => `${kind} ${namespace}/${name}`;

/** The entries of a Secret as text; any other object as it is. */
function contentOf(object: KubeObject): Readonly<Record<string, unknown>> {
  if (object.kind !== "Secret") return object;
  const decoded = mapValues(mapOf(object["data"]), (text) => Buffer.from(String(text), "base64").toString());
  return { ...decoded, ...mapOf(object["stringData"]) };
}

/** @param isEscaped whether `$` is doubled here, as the kubelet expands variables */
function match(desired: unknown, live: unknown, placeholders: Placeholders, isEscaped = false): Match[] {
  if (isMapping(desired))
    return Object.entries(desired).flatMap(([name, item]) =>
      match(item, valueAt(live, [name]), placeholders, isEscaped || /^(containers|initContainers)$/.test(name)),
    );
  if (Array.isArray(desired))
    return desired.flatMap((item, index) =>
      match(item, counterpart(desired, listOf(live), index, placeholders), placeholders, isEscaped),
    );
  if (typeof desired !== "string" || typeof live !== "string") return [];
  const parts = placeholders.split(desired);
  const [secret, ...others] = parts.filter(isSecretPart);
  if (secret === undefined) return [];
  // A file in JSON or YAML has its own escapes.
  const [content, liveContent] = [desired, live].map((text) => attempt(() => parseYaml(text, "the file")));
  if (parts.length > 1 && typeof content === "object") return match(content, liveContent, placeholders);
  const [before = "", after = ""] = desired.split(`unset:${secret.key}`);
  if (others.length > 0 || !live.startsWith(before) || !live.slice(before.length).endsWith(after)) return [];
  const value = live.slice(before.length, live.length - after.length);
  if (value === `unset:${secret.key}`) return [];
  return [[secret.key, isEscaped ? value.replace(/\$\$(?=[$(]|\P{ASCII})/gu, () => "$") : value]];
}

/** The live item of a list: by its name, or else by its position, which only counts if the list's other strings are the same. */
function counterpart(
  desired: readonly unknown[],
  live: readonly unknown[],
  index: number,
  placeholders: Placeholders,
): unknown {
  const name = valueAt(desired[index], ["name"]);
  if (name !== undefined) return live.find((item) => valueAt(item, ["name"]) === name);
  const fits = (item: unknown, at: number) =>
    typeof item !== "string" || placeholders.keysIn(item).length > 0 || isDeepStrictEqual(item, live[at]);
  return desired.length === live.length && desired.every(fits) ? live[index] : undefined;
}

/** The hashes of passwords in the Secret of a service's `basicAuth`. */
function hashesIn(object: KubeObject, secrets: readonly SecretKey[]): Match[] {
  return secrets.flatMap((secret): Match[] => {
    const login = basicAuthOf(secret);
    if (login === undefined || object.metadata.name !== `${login.service}.basic-auth`) return [];
    const lines = String(contentOf(object)["auth"]).split("\n");
    const hash = lines.find((line) => line.startsWith(`${login.user}:`))?.slice(login.user.length + 1);
    return hash === undefined ? [] : [[secret.key, hashedMark + hash]];
  });
}

/**
 * The running Secrets that a deployment would change by the values of these secrets. This finds values that no object has as they are, such
 * as one from which others are derived.
 */
export async function secretsChangedBy(run: Run, kubectl: Kubectl, secrets: readonly SecretKey[]): Promise<string[]> {
  if (secrets.length === 0) return [];
  const desired = (await render(run, run.stack)).filter(({ kind }) => kind === "Secret");
  const without = new LiveObjects(await render(run, withValues(run.stack, placeholdersFor(secrets))));
  const live = new LiveObjects(await kubectl.get(desired.map(identityOf)));
  const changes = (object: KubeObject) =>
    Object.entries(contentOf(object)).some(([entry, text]) =>
      [without, live].every((others) => {
        const other = others.find(identityOf(object));
        return other !== undefined && (contentOf(other)[entry] ?? text) !== text;
      }),
    );
  return desired.filter(changes).map(nameOf);
}

/** The objects of a stack, which is rendered without any output. */
export async function render(run: Run, stack: Stack, inPlace = false): Promise<KubeObject[]> {
  const session = await openSession({ ...run, stack, log: () => undefined }, "available");
  const values = { ...session.config.values, ...(inPlace && secretsInPlace) };
  const rendered = await renderObjects({ ...session, config: { ...session.config, values } });
  return rendered.map(({ object }) => object).filter((object) => !hasUnknown(identityOf(object)));
}
