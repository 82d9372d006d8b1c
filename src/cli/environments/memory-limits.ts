import type { Config } from "../../config/parse.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import { neededMemoryMiB } from "../../import/translate/compose-limits.ts";
import { readForGuard } from "../../operations/stack/open-cluster.ts";
import { isNode } from "../../plan/control-plane/layout/index.ts";
import { parseQuantity } from "../../plan/objects/index.ts";
import { planResources, serviceResources } from "../../plan/services/index.ts";
import { stringsIn, valueAt } from "../../plan/util/index.ts";

/** The memory of a stack's servers, in MiB: from its file, or else from its nodes. Empty if neither has it. */
export async function readServersMiB(stack: Stack): Promise<number[]> {
  const { controlPlane } = stack.config();
  const hosts = controlPlane.mode === "kubeadm" ? Object.values(controlPlane.hosts) : [];
  const written = hosts.flatMap(({ role, memoryMiB = [] }) => (isNode(role) ? memoryMiB : []));
  if (written.length > 0) return written;
  const nodes = await readForGuard(stack, (kubectl) => kubectl.list("nodes", {}, { timeoutSeconds: 10 }));
  return (nodes ?? [])
    .flatMap((node) => parseQuantity(valueAt(node, ["status", "capacity", "memory"])) ?? [])
    .map((bytes) => Math.floor(bytes / 2 ** 20));
}

/**
 * The keys that lower the inherited memory limits to `roomMiB`. No limit falls below its request, its heap, or what its image needs.
 *
 * @param written the inherited sections
 */
export function loweredLimits(config: Config, written: unknown, roomMiB: number): [path: string[], value: unknown][] {
  const workloads = (["services", "jobs"] as const).flatMap((section) =>
    Object.entries(config[section]).map(([name, workload]: [string, Config[typeof section][string]]) => {
      const { image, command, args, env, resources } = workload;
      const given = section === "services" ? serviceResources(config.services[name]?.role, resources) : resources;
      const { memoryMiB: request, memoryLimitMiB: limit } = planResources(given);
      const settings = stringsIn({ command, args, env }).map(({ text }) => text);
      const fitting = Math.min(limit, Math.max(roomMiB, request, neededMemoryMiB(image, settings)));
      return { section, name, request, limit, fitting };
    }),
  );
  return workloads.flatMap(({ section, name, request, limit, fitting }): [string[], unknown][] => {
    const path = [section, name, "resources"];
    const like = valueAt(written, [section, name, "like"]);
    const base = workloads.find((other) => other.section === "services" && other.name === like);
    const inherits = base !== undefined && base.fitting < base.limit && valueAt(written, path) === undefined;
    if (inherits ? fitting <= base.fitting : fitting === limit) return [];
    const has = (...key: string[]): boolean =>
      [path, ["services", String(like), "resources"]].some((at) => valueAt(written, [...at, ...key]) !== undefined);
    if (has("memoryLimitMiB")) return [[[...path, "memoryLimitMiB"], fitting]];
    // A limit without a request would be requested in full.
    const amounts = { ...(!has("memoryMiB") && !has("requests", "memory") && { requests: request }), limits: fitting };
    return Object.entries(amounts).map(([part, amount]) => [[...path, part, "memory"], `${amount}Mi`]);
  });
}
