import { parseQuantity } from "../objects/index.ts";
import { listOf, mapOf, valueAt } from "../util/index.ts";
import { planResources, resourceKeys } from "./resources.ts";

/** A `resources` mapping of a stack file, with its key. */
type KeyedResources = readonly [key: string, resources: unknown];

interface Amount {
  readonly key: string;
  readonly text: string;
  readonly amount: number;
  /** Whether it is written as Kubernetes' own field. */
  readonly isField: boolean;
}

const { cpuMillis, memoryMiB } = planResources();
const kinds = {
  cpu: { requests: "cpuMillis", limits: "cpuLimitMillis", unit: 0.001, suffix: "m", least: cpuMillis },
  memory: { requests: "memoryMiB", limits: "memoryLimitMiB", unit: 2 ** 20, suffix: "Mi", least: memoryMiB },
} as const;

/**
 * Warnings for requests and limits that differ in the pods from the stack file.
 *
 * @param key of a service or a job, such as `quorum:services.web`
 * @param written that service or job in the stack file
 */
export function resourceWarnings(key: string, written: unknown): string[] {
  const { versions } = mapOf(written);
  const own = keyedResources(key, written);
  return [
    ...duplicates(own),
    ...raisedLimit([own]),
    ...limitsAlone([own]),
    ...containersAtPaths(key, written, [own]).flatMap(limitsAlone),
    ...Object.entries(mapOf(versions)).flatMap(([version, item]) => {
      const at = `${key}.versions.${version}`;
      const resources = [keyedResources(at, item), own] as const;
      const setsMemory =
        amountOf("memory", "requests", resources.slice(0, 1)) ?? amountOf("memory", "limits", resources.slice(0, 1));
      return [
        ...duplicates(resources[0]),
        ...(setsMemory ? raisedLimit(resources) : []),
        ...containersAtPaths(at, item, resources).flatMap(limitsAlone),
      ];
    }),
  ];
}

/** A Kubernetes field next to our own key for it, which takes precedence. */
function duplicates([at, resources]: KeyedResources): string[] {
  return Object.entries(resourceKeys).flatMap(([field, [ours]]) =>
    mapOf(resources)[ours] === undefined || valueAt(resources, field.split(".")) === undefined
      ? []
      : `${at}.${field} is ignored, as ${ours} is set too; remove one of them`,
  );
}

function raisedLimit(resources: readonly KeyedResources[]): string[] {
  const limit = amountOf("memory", "limits", resources);
  const request = amountOf("memory", "requests", resources) ?? defaultRequest("memory");
  if (limit === undefined || limit.amount >= request.amount) return [];
  return [
    `${limit.key} is ${limit.text}, but ${request.key} is ${request.text}, so the limit is increased to that; set the request to ${limit.text} or less, or the limit to ${request.text} or more`,
  ];
}

/**
 * Without a request, Kubernetes uses the limit; quorum has a default. @param resources the first has the limit, any the
 * request
 */
function limitsAlone(resources: readonly KeyedResources[]): string[] {
  return (["cpu", "memory"] as const).flatMap((name) => {
    const limit = amountOf(name, "limits", resources.slice(0, 1));
    const request = defaultRequest(name);
    if (limit?.isField !== true || limit.amount <= request.amount || amountOf(name, "requests", resources)) return [];
    return [
      `${limit.key} is ${limit.text}, but ${request.key} is ${request.text}, not the limit as in Kubernetes; set ${limit.key.replace(/limits(\.\w+)$/, "requests$1")}`,
    ];
  });
}

/** The resources of each container in `container` and `pod`; without its own image a container inherits those of the service. */
function containersAtPaths(key: string, written: unknown, inherited: readonly KeyedResources[]): KeyedResources[][] {
  const { container, pod } = mapOf(written);
  const added = ["containers", "initContainers"].flatMap((list) =>
    listOf(mapOf(pod)[list]).map((item, index) => [`${key}.pod.${list}.${index}`, item] as const),
  );
  return [[`${key}.container`, container] as const, ...added].map(([at, item]) => [
    keyedResources(at, item),
    ...(mapOf(item)["image"] === undefined ? inherited : []),
  ]);
}

const keyedResources = (key: string, written: unknown): KeyedResources => [
  `${key}.resources`,
  mapOf(written)["resources"],
];

const defaultRequest = (name: keyof typeof kinds): Omit<Amount, "isField"> => {
  const { least, unit, suffix } = kinds[name];
  return { key: "the default request", text: `${least}${suffix}`, amount: least * unit };
};

/** The first place that sets the amount wins, and within it our own key. */
function amountOf(
  name: keyof typeof kinds,
  part: "requests" | "limits",
  resources: readonly KeyedResources[],
): Amount | undefined {
  const { unit, suffix, [part]: ours } = kinds[name];
  const found = resources.flatMap(([key, resources]): Amount[] => {
    const own = mapOf(resources)[ours];
    const ownAmount = typeof own === "number" ? own * unit : parseQuantity(own);
    if (ownAmount !== undefined) {
      const text = typeof own === "number" ? `${own}${suffix}` : String(own);
      return [{ key: `${key}.${ours}`, text, amount: ownAmount, isField: false }];
    }
    const field = mapOf(mapOf(resources)[part])[name];
    const amount = parseQuantity(field);
    return amount === undefined ? [] : [{ key: `${key}.${part}.${name}`, text: String(field), amount, isField: true }];
  });
  return found[0];
}
