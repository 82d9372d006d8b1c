export { skippedJobs as jobsLeftOut, skippedServices as servicesLeftOut } from "../../plan/features/index.ts";
