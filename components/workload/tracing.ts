import type * as k8s from "@pulumi/kubernetes";
import type { WorkloadArgs } from "./args.ts";
import type { WorkloadFiles } from "./workload-files.ts";

type EnvVar = k8s.types.input.core.v1.EnvVar;

const authorityDirectory = "/etc/monitoring-authority";

/**
 * Environment variables for any OpenTelemetry SDK: the endpoint for traces, and resource attributes with the service
 * and its pod. Kubernetes fills them in, so that nothing has to look up the pod of each span in the API server.
 *
 * @param given variables that are already set, which are kept
 * @returns `settings` refer to those of `place`, and a variable can only refer to earlier ones
 * @see https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/
 */
export function tracing(
  serviceName: string,
  {
    tracesEndpoint,
    tracesAuthority,
    otlpMetrics,
    version,
  }: Pick<WorkloadArgs, "tracesEndpoint" | "tracesAuthority" | "otlpMetrics"> & {
    readonly version?: string | undefined;
  },
  given: readonly string[],
): { readonly place: readonly EnvVar[]; readonly settings: readonly EnvVar[] } {
  if (tracesEndpoint === undefined) return { place: [], settings: [] };
  const downwardFields = { POD_NAMESPACE: "metadata.namespace", POD_NAME: "metadata.name", NODE_NAME: "spec.nodeName" };
  const settings = {
    OTEL_EXPORTER_OTLP_ENDPOINT: tracesEndpoint,
    ...(tracesAuthority !== undefined && { OTEL_EXPORTER_OTLP_CERTIFICATE: `${authorityDirectory}/ca.crt` }),
    ...(otlpMetrics === false && { OTEL_METRICS_EXPORTER: "none" }),
    OTEL_SERVICE_NAME: serviceName,
    OTEL_RESOURCE_ATTRIBUTES: `k8s.namespace.name=$(POD_NAMESPACE),k8s.pod.name=$(POD_NAME),k8s.node.name=$(NODE_NAME)${version === undefined ? "" : `,service.version=${version}`}`,
  };
  return {
    place: notGiven(downwardFields, given).map(([name, fieldPath]) => ({
      name,
      valueFrom: { fieldRef: { fieldPath } },
    })),
    settings: notGiven(settings, given).map(([name, value]) => ({ name, value })),
  };
}

/** Mounts only the CA certificate of the Secret, not its private key. */
export function authorityDirectories({
  tracesAuthority,
}: Pick<WorkloadArgs, "tracesAuthority">): WorkloadFiles["folders"] {
  if (tracesAuthority === undefined) return [];
  const secret = { secretName: tracesAuthority, items: [{ key: "ca.crt", path: "ca.crt" }], defaultMode: 0o440 };
  return [{ mountPath: authorityDirectory, volume: { name: tracesAuthority, secret } }];
}

function notGiven<Value>(variables: Readonly<Record<string, Value>>, given: readonly string[]): [string, Value][] {
  return Object.entries(variables).filter(([name]) => !given.includes(name));
}
