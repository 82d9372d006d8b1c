export { type Skipped, withoutUnavailable } from "./features.ts";
export { namedImages, trustedRepositories } from "./named-images.ts";
export { skippedJobs, skippedServices } from "./skipped-services.ts";
export { withoutRefused } from "./refused-parts.ts";
export { appImages, requiredImages } from "./required-images.ts";
export { type Exposure, serviceProblems } from "./service-checks.ts";
