import { valueAt } from "../../../plan/util/index.ts";
import type { TypedMap } from "./compose-file.ts";

/** Undefined for a single container. */
export function replicasOf(keys: TypedMap): number | undefined {
  const replicas = Number(valueAt(keys, ["deploy", "replicas"]) ?? keys["scale"] ?? 1);
  return replicas > 1 ? replicas : undefined;
}
