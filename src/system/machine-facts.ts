import { existsSync } from "node:fs";

/** Facts that determine whether local hosts can run on this machine. */
export interface MachineFacts {
  readonly platform: NodeJS.Platform;
  /** The user ID; undefined on systems without one. */
  readonly uid: number | undefined;
  readonly hasNamespaces: boolean;
}

/** Why local hosts cannot run on such a machine; empty if they can. */
export function unsupportedReasons(facts: MachineFacts): string[] {
  if (facts.platform !== "linux") return [`it runs ${facts.platform}, but local hosts need Linux`];
  const reasons: string[] = [];
  if (facts.uid !== 0)
    reasons.push("the user is not root, but namespaces and mounts need root (sudo npx quorum start)");
  if (!facts.hasNamespaces) reasons.push("its kernel has no network namespaces");
  return reasons;
}

export const thisMachine = (): MachineFacts => ({
  platform: process.platform,
  uid: process.getuid?.(),
  hasNamespaces: existsSync("/proc/self/ns/net"),
});

/** Whether this is a run of a CI system, which has no user and discards what is written. */
export const isCi = (): boolean => !["", "0", "false"].includes(process.env["CI"] ?? "");
