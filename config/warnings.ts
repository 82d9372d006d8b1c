import { resourceWarnings } from "../plan/workload/index.ts";
import { mapOf } from "../plan/texts/index.ts";
import type { Raw } from "./values.ts";

/** Warnings that depend on how the stack file is written, before defaults are filled in. */
export function writtenWarnings(raw: Raw): string[] {
  return ["services", "jobs"].flatMap((section) =>
    Object.entries(mapOf(raw[section])).flatMap(([name, one]) => resourceWarnings(`quorum:${section}.${name}`, one)),
  );
}
