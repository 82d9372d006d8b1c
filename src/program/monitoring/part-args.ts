import {
  lowPriorityClass,
  type PartName,
  partPriorityClass,
  parts,
  partTls,
  type PartWith,
} from "../../plan/catalog/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";
import { hasLowPriority } from "../low-priority.ts";
import { priorityPlatform } from "../../plan/platform/index.ts";

/** Dashboards, logs and traces. The log agent is not among them, as it could not move to a node with room. */
const yieldingParts: readonly (PartName | "kiali")[] = [
  "dashboards",
  "grafana",
  "kiali",
  "loki",
  "victoriaLogs",
  "eventCollector",
  "gateway",
  "zipkin",
];

export function priorityClassOfPart(part: PartName | "kiali", config: StackContext["config"]): string | undefined {
  const platform = priorityPlatform(config);
  const yields =
    platform === "owned" && (config.platform === "shared" || hasLowPriority(config)) && yieldingParts.includes(part);
  return yields ? lowPriorityClass.name : partPriorityClass(platform);
}

/** The arguments that components of the monitoring have in common, from their row of `parts`. */
export function partArgs(part: PartWith<"tls">, { config, images }: StackContext, platform: Platform) {
  return {
    namespace: platform.nameOf(parts[part].pods.place),
    image: images.thirdParty(parts[part].images[0]),
    tls: partTls(part, config.monitoring),
    priorityClassName: priorityClassOfPart(part, config),
    storageClassName: platform.storageClassName,
  };
}
