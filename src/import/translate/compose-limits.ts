import { planResources } from "../../plan/services/index.ts";
import { withoutEmptyFields } from "../../plan/util/index.ts";
import { isTypedMap, type Typed } from "../compose/compose-file.ts";
import type { ComposeService } from "../compose/services.ts";
import { publicImageFacts } from "../images/public-images.ts";
import type { App } from "./app.ts";

const at = (value: Typed | undefined, ...path: string[]): Typed | undefined =>
  path.reduce<Typed | undefined>((part, key) => (isTypedMap(part) ? part[key] : undefined), value);

/** A service's default memory limit, 1 GiB, which applies if Compose sets none. That of a job is lower, so a job gets this one in writing. */
const defaultLimitMiB = 1024;
/** Memory limit of the user's own code, which has none in Docker, and whose needs no file shows. */
const ownMemoryMiB = 4096;
/** Memory per unit of heap, including the overhead of Java and Node. */
const perHeap = 1.5;
const defaults = planResources();

/** The least memory that a process needs: by the heap size in its command or environment, and by its image; 0 if neither says. */
export function neededMemoryMiB(image: string | undefined, strings: readonly string[]): number {
  const heaps = strings.flatMap((text) => [...text.matchAll(/-Xmx(\d+[kmg]?)\b|--max-old-space-size=(\d+)/gi)]);
  const heap = Math.max(0, ...heaps.map(([, java, node]) => memoryMiB(java ?? `${node ?? ""}m`) ?? 0)) * perHeap;
  return Math.max(Math.ceil(heap), publicImageFacts(image).memoryMiB ?? 0);
}

interface MemoryUse {
  readonly neededMiB: number;
  /** Whether it is the user's own code, and no known web server. */
  readonly isOpenEnded: boolean;
  readonly isJob: boolean;
}

/** CPU and memory from `deploy.resources` or the older keys; else a memory limit that fits the servers, unless the service needs more. */
export function resourcesOf(
  { name, keys }: ComposeService,
  { neededMiB, isOpenEnded, isJob }: MemoryUse,
  { roomMiB, report }: Pick<App, "roomMiB" | "report">,
): Record<string, unknown> {
  const limits = at(keys, "deploy", "resources", "limits");
  const set = at(keys, "deploy", "resources", "reservations");
  const cpuMillis = (value: Typed | undefined) =>
    typeof value === "string" && Number(value) > 0 ? Math.ceil(Number(value) * 1000) : undefined;
  const cpuLimit = cpuMillis(at(limits, "cpus")) ?? cpuMillis(keys["cpus"]);
  const request = memoryMiB(at(set, "memory") ?? keys["mem_reservation"]);
  const fitting = Math.max(neededMiB, Math.min(roomMiB, isOpenEnded ? ownMemoryMiB : defaultLimitMiB));
  const chosen = Math.max(fitting, request ?? 0);
  const isDefault = !isJob && fitting === defaultLimitMiB;
  const given = memoryMiB(at(limits, "memory")) ?? memoryMiB(keys["mem_limit"]);
  const memoryLimit = given ?? (isDefault ? undefined : chosen);
  if ((given ?? chosen) > roomMiB)
    report(
      name,
      `its memory limit is ${given ?? chosen} MiB, but the server has ${roomMiB} MiB for it, so it can slow down all other pods; ${given === undefined ? "" : "lower the limit, or "}use a larger server`,
    );
  // A limit without a request would be reserved in full, which Docker does not do.
  return withoutEmptyFields({
    requests: quantities(
      cpuMillis(at(set, "cpus")) ?? (cpuLimit && Math.min(cpuLimit, defaults.cpuMillis)),
      request ?? (memoryLimit && Math.min(memoryLimit, defaults.memoryMiB)),
    ),
    limits: quantities(cpuLimit, memoryLimit),
  });
}

/** Millicores and MiB as the quantities of Kubernetes. */
function quantities(cpu: number | undefined, memory: number | undefined): Record<string, unknown> {
  return withoutEmptyFields({
    cpu: cpu && (cpu % 1000 === 0 ? String(cpu / 1000) : `${cpu}m`),
    memory: memory && (memory % 1024 === 0 ? `${memory / 1024}Gi` : `${memory}Mi`),
  });
}

/** `512m`, `1.5gb` or bytes. For Docker, 0 means no limit. */
function memoryMiB(size: Typed | undefined): number | undefined {
  if (typeof size !== "string") return undefined;
  const [, amount, unit = "b"] = /^([\d.]+)\s*([bkmgt]?)i?b?$/i.exec(size) ?? [];
  if (amount === undefined || Number(amount) === 0) return undefined;
  const power = ["b", "k", "m", "g", "t"].indexOf(unit.toLowerCase() || "b");
  return Math.max(1, Math.round((Number(amount) * 1024 ** power) / 1024 ** 2));
}
