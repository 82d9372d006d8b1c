import { type ChangeLater, directive, isPlainMapping, type Mapping, plainMappingOf, merge } from "./merge.ts";
import { parseQuantity } from "./quantity.ts";

/** Kubernetes' own fields that a service or a job adds to its pods. */
export interface PodChanges {
  /** Fields of PodSpec. */
  readonly pod?: Mapping | undefined;
  /** Fields of the service's main container. */
  readonly container?: Mapping | undefined;
}

/** Context of the pod that changes are merged over. */
export interface MergedPod {
  /** Name of the service's main container. */
  readonly main: string;
  /** Default resources of an added container with its own image. */
  readonly resources: object;
  /** How to change a value that is not known yet. @default it is replaced as a whole */
  readonly later?: ChangeLater | undefined;
}

const containerType = "core.v1.Container";
const containerLists = ["containers", "initContainers"] as const;
/** Fields that every generated container has. */
const ofEveryContainer = ["imagePullPolicy", "terminationMessagePolicy", "securityContext"];
/** Additional fields of the service's process, in every container that runs it. */
const ofOwnProgram = ["image", "workingDir", "env", "envFrom", "volumeMounts", "resources"];

/**
 * Merges the user's fields over the spec of a pod.
 *
 * An added container gets the default security settings and resources unless it sets them. Without an image it runs the
 * service's own process, with its environment and directories.
 *
 * @param ours has a container with the name `main`
 */
export function mergePod<Spec extends object>(ours: Spec, changes: PodChanges, of: MergedPod): Spec {
  const { pod = {}, container = {} } = changes;
  const before = ours as Mapping;
  const change = (item: Mapping, by: unknown) => withinLimits(merge(item, by, containerType, of.later) as Mapping, by);
  const isMain = ({ name }: Mapping) => name === of.main;
  const main = listOf(before["containers"]).find(isMain) ?? { name: of.main };
  const changed = change(change(main, container), listOf(pod["containers"]).find(isMain));

  const known = new Set(containerLists.flatMap((list) => listOf(before[list]).map(({ name }) => name)));
  const complete = (item: unknown) =>
    !isPlainMapping(item) || item[directive] !== undefined || known.has(item["name"])
      ? item
      : change(addedContainer(item, main, changed, of.resources), item);
  const lists = containerLists.flatMap((list) => {
    const items = pod[list];
    return Array.isArray(items)
      ? [[list, items.filter((item) => !isPlainMapping(item) || !isMain(item)).map(complete)]]
      : [];
  });
  const containers = listOf(before["containers"]).map((item) => (isMain(item) ? changed : item));
  const spec = merge({ ...before, containers }, { ...pod, ...Object.fromEntries(lists) }, "core.v1.PodSpec", of.later);
  return spec as Spec;
}

/** The defaults of an added container. */
function addedContainer(
  { name, image, command, args }: Mapping,
  ours: Mapping,
  changed: Mapping,
  resources: object,
): Mapping {
  if (image === undefined) {
    // With a command of its own, a container does not inherit the service's arguments.
    const words = command !== undefined ? [] : args !== undefined ? ["command"] : ["command", "args"];
    return { name, ...pick(changed, [...ofOwnProgram, ...words, ...ofEveryContainer]) };
  }
  // The writable paths are only known for the service's own image.
  const writable = { securityContext: { readOnlyRootFilesystem: null } };
  return { name, image, ...(merge(pick(ours, ofEveryContainer), writable, containerType) as Mapping), resources };
}

/** Requests must not exceed limits: if only one of the two is set, the default of the other is adjusted. */
function withinLimits(container: Mapping, change: unknown): Mapping {
  const [resources, changed] = [container, change].map((item) => plainMappingOf(plainMappingOf(item)["resources"]));
  const [requests, limits] = ["requests", "limits"].map((part) => plainMappingOf(resources?.[part]));
  const isSet = (part: string, name: string) => plainMappingOf(changed?.[part])[name] !== undefined;
  const moved = Object.entries(requests ?? {}).flatMap(([name, request]) => {
    const limit = limits?.[name];
    const fits = (parseQuantity(request) ?? 0) <= (parseQuantity(limit) ?? Infinity);
    if (fits || isSet("requests", name) === isSet("limits", name)) return [];
    return [isSet("limits", name) ? { requests: { [name]: limit } } : { limits: { [name]: request } }];
  });
  return moved.reduce<Mapping>((item, next) => merge(item, { resources: next }, containerType) as Mapping, container);
}

const listOf = (value: unknown): readonly Mapping[] => (Array.isArray(value) ? value.filter(isPlainMapping) : []);

const pick = (from: Mapping, keys: readonly string[]): Mapping =>
  Object.fromEntries(keys.filter((key) => from[key] !== undefined).map((key) => [key, from[key]]));
