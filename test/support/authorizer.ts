import { listOf, mapOf, valueAt } from "../../src/plan/util/index.ts";
import { type ApiAnswer, type ApiRequest, forbidden, ok, rbacVerb } from "./fake-api/requests.ts";
import type { StoredCluster, StoredObject } from "./stored-cluster.ts";

interface Request {
  readonly verb: string;
  readonly resource: string;
  readonly subresource?: string | undefined;
  readonly name?: string | undefined;
  readonly namespace?: string | undefined;
}

/** Evaluates the stored roles and bindings as RBAC does, but without API groups. */
function isAllowed(objects: readonly StoredObject[], subject: string, request: Request): boolean {
  const { verb, name } = request;
  const resource = [request.resource, request.subresource?.replace(/\/.*/, "")].filter(Boolean).join("/");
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

/** The answer of a cluster that refuses a request to a ServiceAccount or a group, or reviews its access; undefined if it allows the request. */
export function refusal(
  cluster: Pick<StoredCluster, "objects">,
  subject: string,
  request: ApiRequest,
): ApiAnswer | undefined {
  const { verb, resource, name, body } = request;
  if (verb === "review")
    return ok({
      status: {
        allowed: isAllowed(cluster.objects, subject, valueAt(body, ["spec", "resourceAttributes"]) as Request),
      },
    });
  if (resource === "") return undefined;
  const asked = {
    ...request,
    verb: rbacVerb(verb),
    name: verb === "create" && request.subresource === undefined ? undefined : name,
  };
  return isAllowed(cluster.objects, subject, asked) ? undefined : forbidden(request, subject);
}
