import { parts } from "../../plan/catalog/index.ts";
import { numberOf } from "../../plan/mesh/routes/index.ts";
import { parseJson } from "../../plan/util/index.ts";
import type { KubectlClient } from "../../system/kubectl.ts";
import { connectToPart, type EndpointSettings, type PartEndpoint, partEndpoint } from "./part-connection.ts";

export type PrometheusEndpoint = PartEndpoint;

export const prometheusEndpoint = (settings: EndpointSettings): PrometheusEndpoint =>
  partEndpoint("prometheus", settings);

/** Queries Prometheus for one number per expression. @throws if Prometheus is unreachable or rejects an expression */
export async function queryPrometheus(
  kubectl: KubectlClient,
  endpoint: PrometheusEndpoint,
  expressions: readonly string[],
): Promise<(number | undefined)[]> {
  return (await readPrometheus(kubectl, endpoint, expressions)).map(numberOf);
}

/**
 * Like `queryPrometheus`, with the whole response to each expression.
 *
 * @param onConnected called before the first request
 */
export async function readPrometheus(
  kubectl: KubectlClient,
  endpoint: PrometheusEndpoint,
  expressions: readonly string[],
  signal?: AbortSignal,
  onConnected?: () => void,
): Promise<unknown[]> {
  using prometheus = await connectToPart(
    kubectl,
    endpoint,
    { service: "prometheus", port: parts.prometheus.port },
    signal,
  );
  onConnected?.();
  const answers = expressions.map((query) =>
    prometheus.request(`/api/v1/query?${new URLSearchParams({ query }).toString()}`),
  );
  return (await Promise.all(answers)).map((body) => parseJson(body, "Prometheus' answer"));
}
