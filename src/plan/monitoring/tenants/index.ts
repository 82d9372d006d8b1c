export { ownerJob, tenantsJob } from "./federation.ts";
export { tenantRules, withoutTenants } from "./separate-rules.ts";
