import { type Problem, problemAt, type ProblemDetails } from "../util/index.ts";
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
const variableKeys = ["env", "secrets.env", "secrets.generated"];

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
      [directive]: { value: "set", rule: "it is merged with the stack's fields", fix: "change single fields" },
      restartPolicy: {
        value: "set",
        rule: "containers of services always restart, and each attempt of a job is a new pod",
        fix: "remove it, or set it in an init container",
      },
      ephemeralContainers: { value: "set", rule: "only running pods can have one", fix: "add it with kubectl debug" },
      ...(meshed && { serviceAccountName: otherAccount, serviceAccount: otherAccount }),
    }),
    ...ownFields(`${key}.container`, container, {
      [directive]: { value: "set", rule: "it is merged with the stack's fields", fix: "change single fields" },
      name: { value: "set", rule: `the container has the name of its service, ${main}`, fix: "remove it" },
    }),
    ...duplicates(`${key}.pod`, pod, given, shortKeys.pod),
    ...containerProblems(`${key}.container`, container, given),
  ];
  if (pod["containers"] === null || items.some((item) => plainMappingOf(item)[directive] === "replace"))
    problems.push(
      problemAt(`${key}.pod.containers`, { rule: `removes ${main}, the main container`, fix: "remove that directive" }),
    );
  items.forEach((one, index) => {
    const at = `${key}.pod.containers.${index}`;
    const item = plainMappingOf(one);
    if (item["name"] !== main) return;
    if (item[directive] === "delete")
      problems.push(problemAt(at, { rule: `removes ${main}, the main container`, fix: "remove it" }));
    problems.push(...containerProblems(at, item, given));
  });
  return problems;
}

const otherAccount = {
  value: "set",
  rule: "the mesh identifies callers by their ServiceAccounts",
  fix: "remove it, and grant permissions to the service's own ServiceAccount",
};

/** Fields that the main container's settings must not change. */
function containerProblems(at: string, container: Mapping, given: Mapping): Problem[] {
  const variables = Array.isArray(container["env"]) ? (container["env"] as readonly unknown[]) : [];
  return [
    ...ownFields(at, container, {
      image: { value: "set", rule: "builds, trust and digests depend on the key image", fix: "set it there" },
    }),
    ...duplicates(at, container, given, shortKeys.container),
    ...variables.flatMap((variable, index) => {
      const name = String(plainMappingOf(variable)["name"]);
      const variableKey = variableKeys.find((each) => hasVariable(valueAtPath(given, each), name));
      return variableKey === undefined ? [] : [problemAt(`${at}.env.${index}`, twice(`${variableKey}.${name}`))];
    }),
  ];
}

/** Variables may also be a list, as in Kubernetes. */
function hasVariable(variables: unknown, name: string): boolean {
  return Array.isArray(variables)
    ? variables.some((variable) => plainMappingOf(variable)["name"] === name || String(variable).startsWith(`${name}=`))
    : name in plainMappingOf(variables);
}

function ownFields(at: string, value: Mapping, refused: Readonly<Record<string, ProblemDetails>>): Problem[] {
  return Object.entries(refused).flatMap(([field, details]) =>
    value[field] === undefined ? [] : [problemAt(`${at}.${field}`, details)],
  );
}

function duplicates(at: string, value: Mapping, given: Mapping, keys: Readonly<Record<string, string>>): Problem[] {
  return Object.entries(keys).flatMap(([path, short]) =>
    valueAtPath(value, path) === undefined || valueAtPath(given, short) === undefined
      ? []
      : [problemAt(`${at}.${path}`, twice(short))],
  );
}

const twice = (short: string) => ({ value: "set", rule: `${short} is the same`, fix: "remove one of them" });
