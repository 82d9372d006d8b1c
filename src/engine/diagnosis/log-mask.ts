import { stripVTControlCharacters } from "node:util";
import { isSettingName } from "../../system/plain-settings.ts";
import { secretMask } from "../../system/secret-values.ts";
import { type Kubectl, ApiError } from "../kubernetes/kubectl.ts";
import { referredFiles } from "../kubernetes/last-good.ts";
import { podSpecOf } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** Makes a pod's log safe to print: without the values of its Secrets, and without control characters. Undefined if they cannot be read. */
export async function logMask(kubectl: Kubectl, pod: KubeObject): Promise<((log: string) => string) | undefined> {
  const referred = referredFiles({ spec: podSpecOf(pod) }, pod.metadata.namespace);
  const wanted = referred.filter(({ kind }) => kind === "Secret");
  try {
    const entries = (wanted.length === 0 ? [] : await kubectl.get(wanted))
      .flatMap((secret) => Object.entries((secret["data"] ?? {}) as Record<string, string>))
      .map(([name, value]) => [name, Buffer.from(value, "base64").toString().trim()] as const);
    // A setting such as NODE_ENV or DB_NAME is often among the secrets, and its value is part of many paths and messages.
    const values = entries.flatMap(([name, value]) => (isSettingName(name) ? [] : value));
    // A driver prints the password of a connection string on its own.
    const passwords = entries.flatMap(([, value]) => /:\/\/[^\s/:@]*:([^\s@]+)@/.exec(value)?.[1] ?? []);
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
