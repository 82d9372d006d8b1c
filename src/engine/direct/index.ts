export type { ObjectChange } from "./changes.ts";
export { DirectEngine } from "./direct-engine.ts";
export type { OneOffJobs } from "./one-off.ts";
