import { listOf, mapOf, secretIn, secretName } from "../../plan/texts/index.ts";
import { containersOf, finding, objectsOf, podsOf, textOf } from "../object-fields.ts";
import type { Finding, PolicyInput, StackRule } from "../rule-types.ts";

export const noPlainSecrets: StackRule = {
  name: "no-plain-secrets",
  scope: "object",
  description:
    "Secret values are only in Secrets: never in a pod's environment variables or arguments, nor in a ConfigMap.",
  check: (input) => [...configMapFindings(input), ...podFindings(input)],
};

function configMapFindings(input: PolicyInput): Finding[] {
  return objectsOf(input, "ConfigMap").flatMap((map) =>
    Object.entries(mapOf(map["data"])).flatMap(([key, value]) => {
      const text = textOf(value) ?? "";
      const what = secretIn(text) ?? (secretName.test(key) && isLiteral(text) ? "a secret by its name" : undefined);
      if (what === undefined) return [];
      return [
        finding(
          map,
          `data["${key}"]`,
          `contains ${what}, but ConfigMaps are widely readable; move it to a Secret and mount that`,
        ),
      ];
    }),
  );
}

function podFindings(input: PolicyInput): Finding[] {
  return podsOf(input).flatMap((pod) =>
    containersOf(pod).flatMap(({ container, path }) => [
      ...listOf(container["env"]).flatMap((entry) => {
        const { name, value } = mapOf(entry);
        const text = textOf(value) ?? "";
        const what =
          secretIn(text) ?? (secretName.test(String(name)) && isLiteral(text) ? "a secret by its name" : undefined);
        if (what === undefined) return [];
        const fix = "take it from a Secret with valueFrom.secretKeyRef";
        return [
          finding(
            pod.object,
            `${path}.env.${String(name)}`,
            `contains ${what} in plain text, visible to everyone who can view pods; ${fix}`,
          ),
        ];
      }),
      ...["command", "args"].flatMap((field) => {
        const parts = listOf(container[field]).map((part) => textOf(part) ?? "");
        const what =
          parts.map(secretIn).find((one) => one !== undefined) ??
          (parts.some((part, index) => isSecretOption(part, parts[index + 1])) ? "a secret by its name" : undefined);
        if (what === undefined) return [];
        return [
          finding(
            pod.object,
            `${path}.${field}`,
            `contains ${what}, which is visible to all processes on the node; read it from a mounted Secret`,
          ),
        ];
      }),
    ]),
  );
}

/** `--password=x`, or `--password` before `x`. */
function isSecretOption(part: string, next = ""): boolean {
  const [, name = "", value = next] = /^--?([\w.-]+)(?:=(.*))?$/s.exec(part) ?? [];
  return secretName.test(name) && isLiteral(value) && !value.startsWith("-");
}

/** A path to a file, a reference to a variable, a placeholder of a render, or a word such as `true` is not a secret. */
function isLiteral(text: string): boolean {
  return text !== "" && !/^(\/|unset:|\$[({A-Za-z_])/.test(text) && !/^(true|false|\d+)$/.test(text);
}
