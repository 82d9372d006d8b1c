export { isRedisServer } from "./databases.ts";
export { planExporters } from "./exporters.ts";
