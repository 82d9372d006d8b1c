export type { ObjectChange } from "./changes.ts";
export { down } from "./direct-down.ts";
export { lookAhead } from "./look-ahead.ts";
export type { OneOffJobs } from "./one-off.ts";
export { preview } from "./direct-preview.ts";
export { readAhead } from "./read-ahead.ts";
export { up, type UpResult } from "./direct-up.ts";
