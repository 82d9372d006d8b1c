export { skippedJobs as jobsLeftOut, skippedServices as servicesLeftOut } from "../../src/plan/features/index.ts";
