import type { Problem } from "../util/index.ts";
import { directive, type Mapping, plainMappingOf, valueAtPath } from "./merge.ts";
import { shortKeys } from "./short-keys.ts";
import { typeProblems } from "./type-problems.ts";

/** Context that determines which fields a pod can have. */
export interface PodContext {
  /** Name of the main container, which is the name of the service or the job. */
  readonly main: string;
  /** Whether a mesh identifies the pod by its ServiceAccount. */
  readonly meshed: boolean;
}

/** Keys that set environment variables, as a container's `env` does. */
const variablePlaces = ["env", "secrets.env", "secrets.generated"];

/**
 * Problems in `pod` and `container`: unknown fields, values of the wrong type, fields that quorum sets itself, and
 * fields that a short key of the same service sets too.
 *
 * @param key of the service or the job, such as `quorum:services.web`
 * @param given the user's own fields, without defaults
 */
export function podProblems(key: string, given: Mapping, { main, meshed }: PodContext): Problem[] {
  const typed = [
    ...typeProblems(`${key}.pod`, given["pod"], "core.v1.PodSpec"),
    ...typeProblems(`${key}.container`, given["container"], "core.v1.Container"),
  ];
  // Values of the wrong type cannot be checked further.
  if (typed.length > 0) return typed;
  const pod = plainMappingOf(given["pod"]);
  const container = plainMappingOf(given["container"]);
  const items = Array.isArray(pod["containers"]) ? (pod["containers"] as readonly unknown[]) : [];
  const problems: Problem[] = [
    ...ownFields(`${key}.pod`, pod, {
      [directive]: "is set, but it is merged with the stack's fields; change single fields",
      restartPolicy:
        "is set, but containers of services always restart, and each attempt of a job is a new pod; remove it, or set it in an init container",
      ephemeralContainers: "is set, but only running pods can have one; add it with kubectl debug",
      ...(meshed && { serviceAccountName: otherAccount, serviceAccount: otherAccount }),
    }),
    ...ownFields(`${key}.container`, container, {
      [directive]: "is set, but it is merged with the stack's fields; change single fields",
      name: `is set, but the container has the name of its service, ${main}; remove it`,
    }),
    ...duplicates(`${key}.pod`, pod, given, shortKeys.pod),
    ...containerProblems(`${key}.container`, container, given),
  ];
  if (pod["containers"] === null || items.some((item) => plainMappingOf(item)[directive] === "replace"))
    problems.push({ key: `${key}.pod.containers`, text: `removes ${main}, the main container; remove that directive` });
  items.forEach((one, index) => {
    const at = `${key}.pod.containers.${index}`;
    const item = plainMappingOf(one);
    if (item["name"] !== main) return;
    if (item[directive] === "delete")
      problems.push({ key: at, text: `removes ${main}, the main container; remove it` });
    problems.push(...containerProblems(at, item, given));
  });
  return problems;
}

const otherAccount =
  "is set, but the mesh identifies callers by their ServiceAccounts; remove it, and grant permissions to the service's own ServiceAccount";

/** Fields that the main container's settings must not change. */
function containerProblems(at: string, container: Mapping, given: Mapping): Problem[] {
  const variables = Array.isArray(container["env"]) ? (container["env"] as readonly unknown[]) : [];
  return [
    ...ownFields(at, container, {
      image: "is set, but builds, trust and digests depend on the key image; set it there",
    }),
    ...duplicates(at, container, given, shortKeys.container),
    ...variables.flatMap((variable, index) => {
      const name = String(plainMappingOf(variable)["name"]);
      const place = variablePlaces.find((each) => hasVariable(valueAtPath(given, each), name));
      return place === undefined ? [] : [{ key: `${at}.env.${index}`, text: twice(`${place}.${name}`) }];
    }),
  ];
}

/** Variables may also be a list, as in Kubernetes. */
function hasVariable(variables: unknown, name: string): boolean {
  return Array.isArray(variables)
    ? variables.some((variable) => plainMappingOf(variable)["name"] === name || String(variable).startsWith(`${name}=`))
    : name in plainMappingOf(variables);
}

function ownFields(at: string, value: Mapping, strings: Readonly<Record<string, string>>): Problem[] {
  return Object.entries(strings).flatMap(([field, text]) =>
    value[field] === undefined ? [] : [{ key: `${at}.${field}`, text }],
  );
}

function duplicates(at: string, value: Mapping, given: Mapping, keys: Readonly<Record<string, string>>): Problem[] {
  return Object.entries(keys).flatMap(([path, short]) =>
    valueAtPath(value, path) === undefined || valueAtPath(given, short) === undefined
      ? []
      : [{ key: `${at}.${path}`, text: twice(short) }],
  );
}

const twice = (short: string) => `is set, but ${short} is the same; remove one of them`;
