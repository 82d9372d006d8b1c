import type { OwnStack } from "../../e2e/support/own-stack.ts";
import { eventually, kubectl, pods } from "../../e2e/support/quorum.ts";

/**
 * Removes both pods of a scraped service, so that ServiceDown fires after a minute. Each Prometheus must have seen both first, as a
 * service with one pod has five minutes to come back. The stack must have no kube-state-metrics, with which 0 replicas are a pause.
 */
export async function stopService(stack: OwnStack, service: string): Promise<void> {
  const query = encodeURIComponent(`service:pods_up:sum{service="${service}"} == 2`);
  for (const { name } of await pods("prometheus-server", stack.monitoring))
    await eventually(`both pods of ${service} in ${name}`, 120, async () => {
      const path = `/api/v1/namespaces/${stack.monitoring}/pods/${name}:9090/proxy/api/v1/query?query=${query}`;
      return (JSON.parse(await kubectl(["get", "--raw", path])) as { data: { result: object[] } }).data.result[0];
    });
  await kubectl(["scale", `deployment/${service}`, "--namespace", stack.apps, "--replicas=0"]);
}
