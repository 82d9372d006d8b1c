import type { Hardening, KubeadmSettings } from "../layout/index.ts";
import { auditDirectory } from "./audit.ts";
import { openPaths } from "./authentication.ts";
import { apiServerFlags } from "./hardening.ts";

export function hardeningOf(settings: KubeadmSettings): Hardening[] {
  const { encryption, audit, issuers, cloudProvider } = settings;
  const flag = (name: string, otherwise: string) =>
    apiServerFlags(settings).find((each) => each.name === name)?.value ?? otherwise;
  const names = Object.keys(issuers).sort();
  const maxGiB = Math.round(((audit.maxBackups + 1) * audit.maxSizeMiB) / 102.4) / 10;
  return [
    {
      what: "objects in etcd",
      how:
        encryption.provider === "identity"
          ? "unencrypted"
          : `${encryption.resources.join(", ")} encrypted with ${encryption.provider}, key ${encryption.keyGeneration}`,
    },
    {
      what: "audit log",
      how: audit.enabled ? `${auditDirectory} on each member, ${audit.maxAgeDays} days, ${maxGiB} GiB at most` : "none",
    },
    { what: "anonymous access", how: openPaths.join(", ") },
    {
      what: "user authentication",
      how: names.length === 0 ? "client certificates only" : `issuers ${names.join(", ")}`,
    },
    {
      what: "concurrent requests per API server",
      how: `${flag("max-requests-inflight", "400")} reads, ${flag("max-mutating-requests-inflight", "200")} writes`,
    },
    ...(cloudProvider === undefined
      ? []
      : [
          {
            what: `cloud controller manager of ${cloudProvider}`,
            how: "install it yourself; nodes are tainted until it runs",
          },
        ]),
  ];
}

/** Warnings for settings that make the control plane less secure than the defaults, or that need a manual step. */
export function hardeningWarnings({ encryption, audit, cloudProvider, local }: KubeadmSettings): string[] {
  return [
    ...(encryption.provider === "identity" && !local
      ? ["encryption.provider is identity: Secrets are unencrypted on etcd's disk and in snapshots"]
      : []),
    ...(!audit.enabled && !local ? ["audit is off: changes are not recorded"] : []),
    ...(cloudProvider === undefined
      ? []
      : [
          `cloudProvider ${cloudProvider}: every node has the taint node.cloudprovider.kubernetes.io/uninitialized, and accepts no pods, until you have installed that cloud's controller manager`,
        ]),
  ];
}
