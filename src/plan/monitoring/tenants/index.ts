export { ownerJob, tenantsJob, withoutUnusedMetrics } from "./federation.ts";
export { tenantRules, withoutTenants } from "./separate-rules.ts";
