import { listOf, mapOf } from "../../src/plan/util/index.ts";
import { pluralOf, type Response, type StoredCluster, type StoredObject } from "./stored-cluster.ts";

interface Request {
  readonly verb: string;
  readonly resource: string;
  readonly name?: string | undefined;
  readonly namespace?: string | undefined;
}

const verbs: Readonly<Record<string, string>> = { apply: "patch", replace: "update", rollout: "patch" };

function resourceOf(type: string): string {
  const word = type.replace(/\..*/, "").replace(/^pvc$/, "persistentvolumeclaims");
  return /^[a-z]+s$/.test(word) ? word : pluralOf(word);
}

/** The requests of a call of kubectl. @param args from the verb on */
function requestsOf(args: readonly string[], input: string): Request[] {
  const [word = "", what = "", next = "-"] = args.filter((each) => each !== "restart");
  const verb = verbs[word] ?? word;
  if (what === "--raw")
    return next.endsWith("/namespaces/kube-system") ? [{ verb, resource: "namespaces", name: "kube-system" }] : [];
  if (input !== "") {
    const given = JSON.parse(input) as StoredObject & { items?: StoredObject[] };
    return (given.items ?? [given]).map(({ kind, metadata }) => ({ ...metadata, verb, resource: pluralOf(kind) }));
  }
  const namespace = args.find((_, index) => ["-n", "--namespace"].includes(args[index - 1] ?? ""));
  const [types = "", name = next.startsWith("-") ? undefined : next] = what.split("/");
  const own = verb === "get" && name === undefined ? "list" : verb;
  const subresource = args.find((each) => each.startsWith("--subresource="))?.replace(/.*=/, "/") ?? "";
  return types.split(",").map((type) => ({ verb: own, resource: resourceOf(type) + subresource, name, namespace }));
}

/** Evaluates the stored roles and bindings as RBAC does, but without API groups. */
function isAllowed(objects: readonly StoredObject[], subject: string, request: Request): boolean {
  const { verb, resource, name } = request;
  const namespace = resource === "namespaces" ? name : request.namespace;
  return objects
    .filter(({ subjects }) => listOf(subjects).some((each) => mapOf(each)["name"] === subject))
    .filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace)
    .some(({ roleRef }) => {
      const wanted = mapOf(roleRef);
      const role = objects.find(
        ({ kind, metadata }) =>
          kind === wanted["kind"] &&
          metadata.name === wanted["name"] &&
          (metadata.namespace ?? namespace) === namespace,
      );
      const rules = listOf(role?.["rules"]) as { verbs: string[]; resources: string[]; resourceNames?: unknown[] }[];
      return (
        wanted["name"] === "cluster-admin" ||
        rules.some(
          (rule) =>
            rule.verbs.includes(verb) &&
            rule.resources.includes(resource) &&
            rule.resourceNames?.includes(name) !== false,
        )
      );
    });
}

/** The answer of a cluster that refuses a call of kubectl to a ServiceAccount or a group; undefined if it allows the call. */
export function refusal(
  cluster: StoredCluster,
  subject: string,
  args: readonly string[],
  input: string,
): Response | undefined {
  const start = args.findIndex((word) => /^(get|apply|create|replace|update|delete|patch|rollout)$/.test(word));
  if (start === -1) return undefined;
  const { objects } = cluster;
  const denied = requestsOf(args.slice(start), input).find((request) => !isAllowed(objects, subject, request));
  if (denied === undefined) return undefined;
  // With another exit code, the text would go to standard error.
  if (args.includes("can-i")) return { code: 0, text: "no\n" };
  const { verb, resource, namespace = "" } = denied;
  const text = `Error from server (Forbidden): ${resource} is forbidden: User "${subject}" cannot ${verb} resource "${resource}" in the namespace "${namespace}"\n`;
  return { code: 1, text };
}
