/** The service that a job's `call` refers to. */
export function calledService(call: string): string {
  return call.slice(0, call.indexOf("/"));
}

/** A dependency of a service or a job: a name, or a mapping with more settings. */
export type Call = string | CallSettings;

export interface CallSettings {
  /** Name of a service, or of a Service in `namespace`. */
  readonly service?: string | undefined;
  /** HTTP methods, which only a mesh enforces. @default all */
  readonly methods?: readonly string[] | undefined;
  /** Paths, with `*` at the start or the end as a wildcard. @default all */
  readonly paths?: readonly string[] | undefined;
  /** A namespace outside the stack. */
  readonly namespace?: string | undefined;
  /** Labels of the pods there. @default all pods */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** Port of the pods there. @default all ports */
  readonly port?: number | undefined;
}

/** Requests that a caller may send. An unset field allows everything. */
export type AllowedRequests = Pick<CallSettings, "methods" | "paths">;

/** Pods in a namespace outside the stack, as a call specifies them. */
export interface RemotePeer extends Pick<CallSettings, "service" | "labels" | "port"> {
  readonly namespace: string;
}

/** `redis.data:6379`, also with the rest of the Service's DNS name. */
const qualifiedName = /^([a-z0-9-]+)\.([a-z0-9-]+)(?:\.svc(?:\.cluster\.local)?)?(?::(\d+))?$/;

/** Destination of a call that leaves the stack's namespaces; undefined for other calls. */
export function remotePeerOf(call: Call): RemotePeer | undefined {
  if (typeof call !== "string") {
    const { service, namespace, labels, port } = call;
    return namespace === undefined ? undefined : { namespace, service, labels, port };
  }
  const [, service, namespace, port] = qualifiedName.exec(call) ?? [];
  if (namespace === undefined) return undefined;
  return { namespace, service, port: port === undefined ? undefined : Number(port) };
}

/** Name of the callee: a service, or an entry of quorum:mesh.external. Callees in other namespaces have names that neither can have. */
export function calleeOf(call: Call): string {
  const other = remotePeerOf(call);
  if (other === undefined) return typeof call === "string" ? call : (call.service ?? "");
  const { service = "*", namespace, labels = {}, port } = other;
  const pods = Object.entries(labels).map(([key, value]) => ` ${key}=${value}`);
  return `${service}.${namespace}${port === undefined ? "" : `:${port}`}${pods.sort().join("")}`;
}

export function allowedRequestsOf(call: Call): AllowedRequests {
  return typeof call === "string" ? {} : { methods: call.methods, paths: call.paths };
}

/** Whether a call is limited to methods or paths. */
export function isLimited(call: Call): boolean {
  const { methods, paths } = allowedRequestsOf(call);
  return methods !== undefined || paths !== undefined;
}
