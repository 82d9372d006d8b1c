import { listOf, mapOf, secretIn, secretName, stringsIn } from "../../src/plan/util/index.ts";
import { allContainers, type ContainerAtPath, finding, objectsOf, textOf } from "../object-fields.ts";
import type { Finding, PolicyObject, StackRule } from "../rule-types.ts";

export const noPlainSecrets: StackRule = {
  name: "no-plain-secrets",
  scope: "object",
  description:
    "Secret values are only in Secrets: never in a pod's environment variables or arguments, nor in a ConfigMap.",
  check: (given) => {
    const resources = given.resources.map((item) => ({ ...item, object: item.rendered ?? item.object }));
    const input = { ...given, resources };
    const found = [
      ...objectsOf(input, "ConfigMap").flatMap(configMapFindings),
      ...allContainers(input).flatMap((container) => [...variableFindings(container), ...commandFindings(container)]),
    ];
    const declared = resources.flatMap(({ object }) => declaredFindings(object));
    return [...found, ...declared.filter(({ object }) => !found.some((other) => other.object === object))];
  },
};

/** Declared secrets in fields that quorum cannot fill from a Secret, such as annotations, patches and the objects of charts. */
function declaredFindings(object: PolicyObject): Finding[] {
  if (object.kind === "Secret") return [];
  const text =
    "has a value that is declared as a secret, but everyone who can view this object can read it; let the process read it from a Secret, or write it in plain text (docs/apps/secrets.md#secrets-among-plain-values)";
  return stringsIn(object)
    .filter((item) => /unset:\w/.test(item.text))
    .map(({ path }) => ({ ...finding(object, path.join("."), text), isAdvisory: true }));
}

const byName = "a secret by its name";

/** The kind of secret that a named value is; undefined if it is none. */
function secretOf(name: string, value: unknown): string | undefined {
  const text = textOf(value) ?? "";
  return secretIn(text) ?? (secretName.test(name) && isLiteral(text) ? byName : undefined);
}

function configMapFindings(map: PolicyObject): Finding[] {
  return Object.entries(mapOf(map["data"])).flatMap(([key, value]) => {
    const what = secretOf(key, value);
    if (what === undefined) return [];
    const text = `contains ${what}, but ConfigMaps are widely readable; move it to a Secret and mount that`;
    return [finding(map, `data["${key}"]`, text)];
  });
}

function variableFindings({ pod, container, path }: ContainerAtPath): Finding[] {
  return listOf(container["env"]).flatMap((entry) => {
    const { name, value } = mapOf(entry);
    const what = secretOf(String(name), value);
    if (what === undefined) return [];
    const fix = "take it from a Secret with valueFrom.secretKeyRef";
    const text = `contains ${what} in plain text, visible to everyone who can view pods; ${fix}`;
    return [finding(pod.object, `${path}.env.${String(name)}`, text)];
  });
}

function commandFindings({ pod, container, path }: ContainerAtPath): Finding[] {
  return ["command", "args"].flatMap((field) => {
    const parts = listOf(container[field]).map((part) => textOf(part) ?? "");
    const what =
      parts.map(secretIn).find((item) => item !== undefined) ??
      (parts.some((part, index) => isSecretOption(part, parts[index + 1])) ? byName : undefined);
    if (what === undefined) return [];
    const text = `contains ${what}, which is visible to all processes on the node; read it from a mounted Secret`;
    return [finding(pod.object, `${path}.${field}`, text)];
  });
}

/** `--password=x`, or `--password` before `x`. */
function isSecretOption(part: string, next = ""): boolean {
  const [, name = "", value = next] = /^--?([\w.-]+)(?:=(.*))?$/s.exec(part) ?? [];
  return secretName.test(name) && isLiteral(value) && !value.startsWith("-");
}

/** A path to a file, a reference to a variable, or a word such as `true` is not a secret. */
function isLiteral(text: string): boolean {
  return text !== "" && !/^(\/|\$[({A-Za-z_])/.test(text) && !/^(true|false|\d+)$/.test(text);
}
