import { type ClusterRecordFile, recordOf } from "../../config/record-file.ts";
import { encryptedOf, type ValuePath } from "../../config/encrypted.ts";
import { type Config, parseConfig, parseValue } from "../../config/parse.ts";
import { root, stateDir } from "../../system/paths.ts";
import { onLocalRelease } from "../../local/local-kubernetes.ts";
import { reachDirectly } from "../../local/proxy.ts";
import type { Workspace } from "../../system/files.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { readStack, type StackOptions } from "./read-stack.ts";

/** This checkout. */
export const workspace: Workspace = { root, stateDir };

/**
 * A stack's checked configuration, for commands that do not run its program. Secrets are replaced with placeholders
 * unless they are requested.
 *
 * @throws with all problems at once
 */
export function loadStack(stack: string, options: Omit<StackOptions, "stack"> = {}): Config {
  const { values, secretKeys } = readStack(workspace, { secrets: "placeholder", ...options, stack });
  const prefix = `${sectionPrefix}:`;
  const ours = Object.entries(values).filter(([key]) => key.startsWith(prefix));
  const raw = Object.fromEntries(ours.map(([key, value]) => [key.slice(prefix.length), parseValue(value)]));
  const config = checked(
    raw,
    secretKeys.map((key) => key.slice(prefix.length)),
    encryptedOf(values),
    recordOf(values),
  );
  const { controlPlane } = config;
  // Child processes such as kubectl or Pulumi must connect to these hosts directly, as no proxy can reach them.
  if (controlPlane.mode === "kubeadm" && controlPlane.local)
    reachDirectly(Object.values(controlPlane.hosts).map(({ address }) => address));
  return config;
}

const known = new Map<string, Config>();

/** Validates each configuration only once: several steps of a command read the same one. */
function checked(
  raw: Readonly<Record<string, unknown>>,
  secretSections: readonly string[],
  encrypted: readonly ValuePath[] | undefined,
  cluster: ClusterRecordFile | undefined,
): Config {
  const key = JSON.stringify([raw, secretSections, encrypted, cluster]);
  const config = known.get(key) ?? parseConfig(raw, { secretSections, encrypted, cluster });
  known.set(key, config);
  return onLocalRelease(config);
}
