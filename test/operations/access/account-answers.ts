import { type ApiAnswer, type ApiRequest, ok } from "../../support/fake-api/requests.ts";
import type { StoredCluster } from "../../support/stored-cluster.ts";

/** What `credentials create` needs of a cluster: an answer about each API, and a token in the Secret of an account. */
export function forAccounts(request: ApiRequest, cluster: StoredCluster): ApiAnswer | undefined {
  const { path, body } = request;
  if (body["type"] === "kubernetes.io/service-account-token")
    return cluster.respond({ ...request, body: { ...body, data: { token: "dG9rZW4=" } } });
  if (!/^\/(api|apis\/[\w.]+)\/v\w+$/.test(path)) return undefined;
  const known = cluster.respond(request);
  return known.code === undefined ? known : ok({});
}
