export { DirectEngine } from "./direct-engine.ts";
export type { DirectPlan } from "./direct-plan.ts";
export { buildDirectories, LiveImages } from "./live-images.ts";
