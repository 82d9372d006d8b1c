export { DirectEngine } from "./direct-engine.ts";
export { buildDirectories, LiveImages } from "./live-images.ts";
