import { noWildcardAccess } from "./rules/access.ts";
import { backups, oddEtcdMembers, protectedData } from "./rules/etcd-jobs.ts";
import { pinnedImages, trustedRegistries } from "./rules/images.ts";
import { closedEgress, defaultDeny } from "./rules/network-rules.ts";
import { weights } from "./rules/routes.ts";
import { noPlainSecrets } from "./rules/secrets.ts";
import { restrictedSecurity } from "./rules/security.ts";
import { budgets, probes, resources } from "./rules/workloads.ts";
import type { StackRule } from "./rule-types.ts";

/** The rules that every stack must pass. */
export const rules: readonly StackRule[] = [
  pinnedImages,
  trustedRegistries,
  resources,
  probes,
  restrictedSecurity,
  noWildcardAccess,
  noPlainSecrets,
  budgets,
  oddEtcdMembers,
  backups,
  weights,
  defaultDeny,
  closedEgress,
  protectedData,
];
