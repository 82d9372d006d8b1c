import { StoredCluster } from "../stored-cluster.ts";
import { type ApiAnswer, type ApiRequest, isWrite, lineOf } from "./requests.ts";
import { serveApi } from "./server.ts";

/**
 * An empty cluster for the commands of this test. `writes` has a line for each request that changes it.
 *
 * @param intercept answers instead, unless it returns undefined
 * @param program see `serveApi`
 */
export async function fakeKubectl(
  intercept?: (request: ApiRequest, cluster: StoredCluster) => ApiAnswer | undefined | Promise<ApiAnswer | undefined>,
  program?: Parameters<typeof serveApi>[1],
): Promise<{ cluster: StoredCluster; writes: string[]; path: string }> {
  const [cluster, writes] = [new StoredCluster(), [] as string[]];
  const path = await serveApi(async (request) => {
    if (isWrite(request)) writes.push(lineOf(request));
    return (await intercept?.(request, cluster)) ?? cluster.respond(request);
  }, program);
  return { cluster, writes, path };
}
