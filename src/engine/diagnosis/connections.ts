import { isPrivateAddress } from "../../plan/util/index.ts";
import { isIP } from "node:net";
import { hostsIn, serviceNamed, within } from "../../plan/calls/index.ts";
import { type Selector, selects } from "../../plan/objects/index.ts";
import { podSpecOf, specOf, statusOf } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";
import type { Cause, Subject } from "./cause.ts";
import type { Evidence } from "./evidence.ts";
import { showEnd, type SocketEnd, type Sockets } from "./sockets.ts";

/** A connection that is allowed is reported after this many retries: a new pod's rules take a moment. */
const patientRetries = 4;

interface ServiceSpec {
  readonly clusterIPs?: readonly string[];
  readonly selector?: Readonly<Record<string, string>>;
  readonly ports?: readonly { readonly port: number; readonly targetPort?: number | string }[];
}

interface EgressPolicy {
  readonly podSelector?: Selector;
  readonly policyTypes?: readonly string[];
  readonly egress?: readonly {
    readonly to?: readonly {
      readonly ipBlock?: { readonly cidr: string; readonly except?: readonly string[] };
      readonly podSelector?: Selector;
      readonly namespaceSelector?: Selector;
    }[];
    readonly ports?: readonly { readonly port?: number | string; readonly endPort?: number; protocol?: string }[];
  }[];
}

/** Where a connection goes: to pods, or to an address outside the cluster. */
type Destination = { readonly port: number | undefined } & (
  { readonly address: string } | { readonly namespace: string; readonly labels: Readonly<Record<string, string>> }
);

export const serviceSpecOf = (service: KubeObject): ServiceSpec => service["spec"] as ServiceSpec;
export const namespaceOf = ({ metadata }: KubeObject): string => metadata.namespace ?? "default";
/** The namespaces of one stack differ by their Pod Security level. */
export const stackOf = (namespace: string): string => namespace.replace(/-(baseline|privileged)$/, "");

/** Why the connections that a pod is attempting get no answer, according to the deployed NetworkPolicies. */
export async function unansweredCauses(
  subject: Subject,
  pod: KubeObject,
  { unanswered }: Sockets,
  evidence: Evidence,
): Promise<Cause[]> {
  // SDKs try the cloud's metadata service, which no stack allows, and go on without it.
  const attempts = unanswered.filter(({ address }) => !address.startsWith("169.254."));
  const causes = await Promise.all(
    attempts.map(async (end) => {
      const cause = await connectionCause(subject, pod, end, evidence);
      return cause.state === "no answer" && end.retries < patientRetries ? [] : [cause];
    }),
  );
  return [...new Map(causes.flat().map((cause) => [cause.text, cause])).values()];
}

/** The blocked connections of a process that has exited with a network error: those to the addresses in its log, or else in its variables. */
export async function blockedInLog(
  subject: Subject,
  pod: KubeObject,
  log: readonly string[],
  evidence: Evidence,
): Promise<Cause[]> {
  const text = log.slice(-40).join("\n");
  if (!/time[d ]*out|refused|unreachable|fetch failed|(not|n't|unable to|failed to) connect/i.test(text)) return [];
  const services = await evidence.everywhere("services", namespaceOf(pod));
  const causesOf = async (hosts: ReturnType<typeof hostsIn>) => {
    const found = hosts.flatMap(({ host, port }) => {
      if (isIP(host) === 4)
        return port === undefined || /^(127|0|169\.254)\./.test(host)
          ? []
          : connectionCause(subject, pod, { address: host, port }, evidence);
      const service = serviceAt(host, pod, services);
      return service === undefined ? [] : serviceCause(subject, pod, service, port, evidence);
    });
    return (await Promise.all(found)).filter(({ state }) => state !== "no answer");
  };
  const logged = await causesOf(hostsIn(text));
  const causes = logged.length > 0 ? logged : await causesOf(variablesOf(pod).flatMap(({ hosts }) => hosts));
  return [...new Map(causes.map((cause) => [cause.text, cause])).values()];
}

export function variablesOf(pod: KubeObject): { name: string; hosts: ReturnType<typeof hostsIn> }[] {
  const variables = podSpecOf(pod).containers.flatMap(({ env = [] }) => env);
  return variables.map(({ name, value = "" }) => ({ name, hosts: hostsIn(value, name) }));
}

export function serviceAt(host: string, pod: KubeObject, services: readonly KubeObject[]): KubeObject | undefined {
  const { service, namespace = namespaceOf(pod) } = serviceNamed(host) ?? {};
  return services.find((each) => each.metadata.name === service && namespaceOf(each) === namespace);
}

async function connectionCause(subject: Subject, pod: KubeObject, end: SocketEnd, evidence: Evidence): Promise<Cause> {
  const { address, port } = end;
  const [services] = await Promise.all([
    evidence.everywhere("services", namespaceOf(pod)),
    // Most destinations need these next.
    ...(["pods", "networkpolicies"] as const).map((kind) => evidence.list(kind, { namespace: namespaceOf(pod) })),
  ]);
  const service = services.find((each) => serviceSpecOf(each).clusterIPs?.includes(address));
  if (service !== undefined) return serviceCause(subject, pod, service, port, evidence);
  // Headless Services, the proxies of a mesh and Cilium connect to a pod's own address.
  const pods = await evidence.everywhere("pods", namespaceOf(pod));
  const other = pods.find(
    (each) => statusOf(each).podIP === address && statusOf(each).phase === "Running" && !podSpecOf(each).hostNetwork,
  );
  if (other !== undefined) {
    const { labels = {}, name } = other.metadata;
    const own = services.find((each) => isBehind(other, each))?.metadata.name ?? labels["app"] ?? name;
    return callCause(subject, pod, { name: own, port }, { namespace: namespaceOf(other), labels, port }, evidence);
  }
  const where = showEnd(end);
  if (await allows(pod, { address, port }, evidence))
    return noAnswer(where, "check the address, that host and its firewall");
  // The addresses of a hosted API change.
  const isPrivate = isPrivateAddress(address);
  const entry = `{ subnet: ${isPrivate ? `${address}/32` : "0.0.0.0/0"}, port: ${port} }`;
  return blocked(subject, where, entry, "outbound", isPrivate ? where : `port ${port}`);
}

export function isBehind(pod: KubeObject, service: KubeObject): boolean {
  const { selector } = serviceSpecOf(service);
  if (selector === undefined || namespaceOf(service) !== namespaceOf(pod)) return false;
  return selects({ matchLabels: selector }, pod.metadata.labels ?? {});
}

export async function serviceCause(
  subject: Subject,
  pod: KubeObject,
  service: KubeObject,
  written: number | undefined,
  evidence: Evidence,
): Promise<Cause> {
  const { name } = service.metadata;
  const namespace = namespaceOf(service);
  const { ports = [], selector = {}, clusterIPs = [] } = serviceSpecOf(service);
  const called = written === undefined ? ports[0] : ports.find(({ port }) => port === written);
  if (called === undefined && written !== undefined && !clusterIPs.includes("None")) {
    const text = `connects to ${name}:${written}, but ${name} has port ${ports.map(({ port }) => port).join(", ")}; correct the address`;
    return { id: `call ${name}:${written}`, state: "wrong address", text };
  }
  if (name === "kubernetes" && namespace === "default")
    return blocked(subject, "the API server", "the permissions that it needs", "access");
  const behind = (await evidence.list("pods", { namespace }))?.find((each) => isBehind(each, service));
  const port = await targetPortOf(service, called?.targetPort ?? written, evidence);
  const destination = { namespace, labels: behind?.metadata.labels ?? selector, port };
  return callCause(subject, pod, { name, port: called?.port ?? written }, destination, evidence);
}

/** The number of a Service's target port, which only its pods have if that is a name. */
export async function targetPortOf(
  service: KubeObject,
  target: number | string | undefined,
  evidence: Evidence,
): Promise<number | undefined> {
  if (typeof target !== "string") return target;
  const behind = (await evidence.list("pods", { namespace: namespaceOf(service) }))?.find((each) =>
    isBehind(each, service),
  );
  const ports = behind === undefined ? [] : podSpecOf(behind).containers.flatMap(({ ports = [] }) => ports);
  return ports.find(({ name }) => name === target)?.containerPort;
}

async function callCause(
  subject: Subject,
  pod: KubeObject,
  called: { readonly name: string; readonly port: number | undefined },
  destination: Extract<Destination, { namespace: string }>,
  evidence: Evidence,
): Promise<Cause> {
  const withPort = (host: string, port: number | undefined) => (port === undefined ? host : `${host}:${port}`);
  const { namespace } = destination;
  const isOfStack = stackOf(namespace) === stackOf(namespaceOf(pod));
  const host = isOfStack ? called.name : `${called.name}.${namespace}`;
  const where = withPort(host, called.port);
  if (await allows(pod, destination, evidence))
    return noAnswer(where, isOfStack ? `check ${host}` : `check ${host} and the NetworkPolicies of ${namespace}`);
  if (isOfStack && (await allows(pod, { ...destination, port: undefined }, evidence)))
    return blocked({ ...subject, key: subject.key && `services.${host}` }, where, `port ${destination.port}`, "ports");
  return blocked(subject, where, isOfStack ? host : withPort(host, destination.port), "calls");
}

function blocked({ key, entry }: Subject, where: string, value: string, field: string, id: string = where): Cause {
  const fix =
    key !== undefined
      ? `add ${value} to ${key}.${field}`
      : entry !== undefined
        ? `add ${value} to ${field} of the entry ${entry}`
        : "no NetworkPolicy allows it";
  return { id: `call ${id}`, state: "blocked", text: `is blocked from ${where}; ${fix}` };
}

function noAnswer(where: string, fix: string): Cause {
  return { id: `call ${where}`, state: "no answer", text: `gets no answer from ${where}, which it may call; ${fix}` };
}

/** Whether the policies of a pod's namespace allow it a TCP connection. Without a port, any port counts. */
async function allows(pod: KubeObject, destination: Destination, evidence: Evidence): Promise<boolean> {
  const policies = ((await evidence.list("networkpolicies", { namespace: namespaceOf(pod) })) ?? [])
    .map((policy) => specOf(policy) as EgressPolicy)
    .filter(
      ({ policyTypes, podSelector }) =>
        policyTypes?.includes("Egress") && selects(podSelector, pod.metadata.labels ?? {}),
    );
  const { port: wanted } = destination;
  const isAllowedBy = ({ to = [{}], ports = [{}] }: NonNullable<EgressPolicy["egress"]>[number]) =>
    ports.some(
      ({ port, endPort, protocol = "TCP" }) =>
        protocol === "TCP" &&
        (typeof port !== "number" || wanted === undefined || (wanted >= port && wanted <= (endPort ?? port))),
    ) &&
    to.some(({ ipBlock, podSelector, namespaceSelector }) => {
      if ((ipBlock ?? podSelector ?? namespaceSelector) === undefined) return true;
      if ("address" in destination) {
        const has = (subnet: string) => within(`${destination.address}/32`, subnet);
        return ipBlock !== undefined && has(ipBlock.cidr) && !ipBlock.except?.some(has);
      }
      const inNamespace =
        namespaceSelector === undefined
          ? destination.namespace === namespaceOf(pod)
          : selects(namespaceSelector, { "kubernetes.io/metadata.name": destination.namespace });
      return ipBlock === undefined && inNamespace && selects(podSelector, destination.labels);
    });
  return policies.length === 0 || policies.some(({ egress = [] }) => egress.some(isAllowedBy));
}
