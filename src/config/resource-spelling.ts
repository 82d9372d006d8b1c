import { type Mapping, parseQuantity } from "../plan/objects/index.ts";
import { resourceKeys } from "../plan/services/index.ts";
import { resources as schema } from "./schema/containers.ts";

/**
 * Converts Kubernetes' `requests` and `limits` to quorum's keys. Resources without a key of their own, such as GPUs,
 * stay in `requests` and `limits`. If a value is set in both forms, quorum's key takes precedence.
 *
 * @param renamed receives each of quorum's keys with the original one, such as `requests.cpu`
 */
export function respellResources(resources: Mapping, renamed: (ours: string, written: string) => void): Mapping {
  const { requests, limits, ...own } = resources;
  const created: Record<string, unknown> = {};
  const remaining: Record<string, Record<string, unknown>> = {};
  for (const [part, amounts] of Object.entries({ requests, limits })) {
    if (amounts === undefined) continue;
    if (typeof amounts !== "object" || amounts === null) return resources;
    for (const [name, amount] of Object.entries(amounts)) {
      const path = `${part}.${name}`;
      if (!Object.hasOwn(resourceKeys, path)) (remaining[part] ??= {})[name] = amount;
      else {
        const [key, unit] = resourceKeys[path as keyof typeof resourceKeys];
        if (own[key] !== undefined) continue;
        created[key] = inUnit(amount, unit, key);
        renamed(key, path);
      }
    }
  }
  return { ...created, ...remaining, ...own };
}

/** Invalid values stay as written, for the schema's message. */
function inUnit(amount: unknown, unit: number, key: keyof typeof schema.shape): unknown {
  // Rounded before it is rounded up: 0.3 / 0.001 is a little more than 300.
  const found = Math.ceil(Number(((parseQuantity(amount) ?? NaN) / unit).toFixed(6)));
  if (schema.shape[key].safeParse(found).success) return found;
  return typeof amount === "number" ? String(amount) : amount;
}
