export * from "./access-roles.ts";
export { admissionWarnings } from "./admission-warnings.ts";
export {
  type AdmissionInputs,
  admissionPolicies,
  type AdmissionPolicyPlan,
  clusterWideName,
  imagesOf,
} from "./admission.ts";
export { ownExceptions } from "./exceptions.ts";
export {
  digestsLabel,
  lessRestricted,
  type PlannedNamespace,
  podSecurityLabels,
  signaturesLabel,
} from "./namespaces.ts";
export { podSecurityProblems } from "./pod-security-checks.ts";
export { agentResources, type ContainerRange, needOf, type Quantities, type Quota, type QuotaInputs } from "./quota.ts";
export { hasUserNamespaces, lacksMappedTmpfs, rootProblems, rootWorkloads, type RuntimeNode } from "./root-users.ts";
export { securityProblems } from "./security-checks.ts";
export { admits, planSecurity, exemptsTenants, remoteDenials } from "./security.ts";
export { type PodSource, refusedPodsWarning } from "./refused-pods.ts";
export { type Account, accountObjects } from "./accounts.ts";
export { type Role, roles, rolesFor } from "./roles.ts";
