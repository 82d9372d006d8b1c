import { stripVTControlCharacters } from "node:util";
import { isKnownSetting } from "../../system/plain-settings.ts";
import { secretMask } from "../../system/secret-values.ts";
import { type Kubectl, ApiError } from "../kubernetes/kubectl.ts";
import { referredFiles } from "../kubernetes/last-good.ts";
import { podSpecOf } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** Makes a pod's log safe to print: without the values of its Secrets, and without control characters. Undefined if they cannot be read. */
export async function logMask(kubectl: Kubectl, pod: KubeObject): Promise<((log: string) => string) | undefined> {
  const referred = referredFiles({ spec: podSpecOf(pod) }, pod.metadata.namespace);
  const wanted = referred.filter(({ kind }) => kind === "Secret");
  const appNames = [pod.metadata.labels?.["app"], pod.metadata.namespace].filter((name) => name !== undefined);
  try {
    const values = (wanted.length === 0 ? [] : await kubectl.get(wanted))
      .flatMap((secret) => Object.entries((secret["data"] ?? {}) as Record<string, string>))
      .map(([name, value]) => [name, Buffer.from(value, "base64").toString().trim()] as const)
      // A setting such as NODE_ENV=production is often among the secrets, and its value is part of many paths and messages.
      .flatMap(([name, value]) => (isKnownSetting(name, value, appNames) ? [] : value));
    // A driver prints the password of a connection string on its own.
    const passwords = values.flatMap((value) => /:\/\/[^\s/:@]*:([^\s@]+)@/.exec(value)?.[1] ?? []);
    const mask = secretMask([...values, ...passwords]);
    return (log) => mask(plainText(log));
  } catch (error) {
    if (error instanceof ApiError) return undefined;
    throw error;
  }
}

/** Without the sequences and characters that a terminal would execute. */
export function plainText(log: string): string {
  return stripVTControlCharacters(log).replace(/[^\P{Cc}\n\t]/gu, "");
}
