import { parseQuantity } from "../objects/index.ts";
import { mapOf, sum } from "../util/index.ts";

/** What the scheduler compares. */
export interface Requests {
  readonly cpuMillis: number;
  readonly memoryMiB: number;
}

export const eachResource = (amountOf: (resource: keyof Requests) => number): Requests => ({
  cpuMillis: amountOf("cpuMillis"),
  memoryMiB: amountOf("memoryMiB"),
});

export const totalOf = (all: readonly Requests[]): Requests =>
  eachResource((resource) => sum(all.map((item) => item[resource])));

/** Reads `cpu` and `memory`, each from the first of these resource lists that has it. */
export function parseRequests(...lists: readonly unknown[]): Requests {
  const first = (name: string) => lists.flatMap((list) => parseQuantity(mapOf(list)[name]) ?? [])[0] ?? 0;
  return { cpuMillis: Math.round(first("cpu") * 1000), memoryMiB: Math.round(first("memory") / 2 ** 20) };
}
