import { alertmanagerPeers } from "./scraped-parts.ts";
import { appNamespaceRoles, type NamespaceRole, namespaceRoleOf, type SecuredPods } from "../calls/index.ts";
import { type PartName, parts, partsWith, type PartWith, rows, serviceOf } from "./monitoring-parts.ts";
import { type PartSettings, type Present, settingsOf } from "./present-parts.ts";
import { partsBehindSignIn, type ProxiedInputs } from "./sign-in.ts";

/** Settings of a stack that determine which certificates its monitoring has. */
export interface TlsInputs {
  readonly monitoring: PartSettings<Present, PartWith<"pods">> &
    ProxiedInputs & {
      readonly tls?: object | undefined;
      readonly grafana: { readonly ingress?: object | undefined };
    };
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  readonly services: Readonly<Record<string, SecuredPods & { readonly traces: boolean }>>;
}
type Monitoring = TlsInputs["monitoring"];

/** Components that serve TLS. */
export type TlsServer = PartWith<"tls">;
const servers = partsWith("tls");

/** Components that are only TLS clients. */
export type TlsClient = "dashboards" | "logAgent" | "eventCollector" | "signInProxy";

/** The Secret for TLS between the components. */
export interface PartTls {
  /** cert-manager's Secret with ca.crt, and for a server also tls.crt and tls.key. */
  readonly secretName: string;
  /** Whether the component serves the Secret's certificate; else it only uses the CA to verify others. */
  readonly serves: boolean;
}

/** Secret for a namespace whose pods only verify servers: only its CA certificate is ever mounted. */
export const authoritySecret = "monitoring-authority";

/** Directory with a component's certificate, and the common CA. */
export const tlsDirectory = "/etc/tls";
export const tlsFiles = {
  certificate: `${tlsDirectory}/tls.crt`,
  key: `${tlsDirectory}/tls.key`,
  authority: `${tlsDirectory}/ca.crt`,
} as const;

/** File name of the TLS configuration of Prometheus and its exporters. */
export const webConfigFile = "web.yml";
/** Client configuration for promtool and amtool in the same containers, as the runbooks use them. */
export const clientConfigFile = "client.yml";
export const clientConfig = `tls_config:\n  ca_file: ${tlsFiles.authority}\n`;
/** Directory of the TLS configuration for components that have no other configuration files. */
export const webConfigDirectory = "/etc/web";
export const webConfig = `tls_server_config:\n  cert_file: ${tlsFiles.certificate}\n  key_file: ${tlsFiles.key}\n`;

/** TLS settings of a component; undefined if the stack has no `tls`. */
export function partTls(
  name: TlsServer | TlsClient,
  monitoring: Pick<Monitoring, "tls" | "grafana">,
): PartTls | undefined {
  if (monitoring.tls === undefined) return undefined;
  return isServer(name) && serves(name, monitoring)
    ? { secretName: serverSecret(name), serves: true }
    : { secretName: authoritySecret, serves: false };
}

/** Whether a component serves HTTPS. Ingress controllers use plain HTTP for their backends. */
export function serves(name: TlsServer, { tls, grafana }: Pick<Monitoring, "tls" | "grafana">): boolean {
  return tls !== undefined && (name !== "grafana" || grafana.ingress === undefined);
}

/** The name in a component's certificate that clients verify, regardless of the address that they connect to. */
export function serverName(name: TlsServer, namespaces: TlsInputs["namespaces"]): string {
  return `${serviceOf(name)}.${namespaces[parts[name].pods.place]}.svc`;
}

/** A certificate for cert-manager to issue. */
export interface PlannedCertificate {
  readonly secretName: string;
  readonly place: NamespaceRole;
  readonly dnsNames: readonly string[];
  readonly usages: readonly string[];
}

/** The certificates of a stack's monitoring; none without `tls`. */
export function planCertificates({ monitoring, namespaces, services }: TlsInputs): PlannedCertificate[] {
  if (monitoring.tls === undefined) return [];
  const enabled = servers.filter((name) => hasTlsServer(name, monitoring) && serves(name, monitoring));
  const tracing = monitoring.collector.gateway.enabled ? Object.values(services).filter(({ traces }) => traces) : [];
  const checking: readonly [NamespaceRole, boolean][] = [
    ...Object.values(appNamespaceRoles).map((namespaceRole): [NamespaceRole, boolean] => [
      namespaceRole,
      tracing.some((item) => namespaceRoleOf(item) === namespaceRole),
    ]),
    ["monitoring", onlyChecks(monitoring)],
    ["agents", monitoring.collector.agent.enabled],
  ];
  return [
    ...enabled.map((name) => ({
      secretName: serverSecret(name),
      place: parts[name].pods.place,
      dnsNames: dnsNames(name, namespaces),
      // Alertmanager's replicas are each other's clients.
      usages: [
        "digital signature",
        "key encipherment",
        "server auth",
        ...(name === "alertmanager" ? ["client auth"] : []),
      ],
    })),
    ...checking
      .filter(([, needed]) => needed)
      .map(([place]) => ({
        secretName: authoritySecret,
        place,
        dnsNames: [`${authoritySecret}.${namespaces[place]}.svc`],
        // A stolen key cannot be used to impersonate a server.
        usages: ["digital signature", "client auth"],
      })),
  ];
}

/** Names of cert-manager's Secrets, which are reserved. */
export const tlsSecretNames: readonly string[] = [...servers.map(serverSecret), authoritySecret];

/** Whether the stack has a component that serves TLS. */
export function hasTlsServer(name: TlsServer, monitoring: Monitoring): boolean {
  return settingsOf<Present, PartWith<"pods">>(name, monitoring).enabled;
}

export function hasServer(monitoring: Monitoring): boolean {
  return servers.some((name) => hasTlsServer(name, monitoring));
}

/** Whether the monitoring's namespace has pods that are only TLS clients. */
function onlyChecks(monitoring: Monitoring): boolean {
  return (
    monitoring.collector.agent.enabled ||
    monitoring.dashboards.enabled ||
    (monitoring.grafana.enabled && !serves("grafana", monitoring)) ||
    partsBehindSignIn(monitoring).some(isServer)
  );
}

function dnsNames(name: TlsServer, namespaces: TlsInputs["namespaces"]): string[] {
  const service = serviceOf(name);
  const namespace = namespaces[parts[name].pods.place];
  return [
    service,
    `${service}.${namespace}`,
    `${service}.${namespace}.svc`,
    // Prometheus addresses each replica by its own name.
    ...(name === "alertmanager" ? [`*.${alertmanagerPeers}.${namespace}.svc`] : []),
    // For `kubectl port-forward`.
    "localhost",
  ];
}

/** Not `<service>-tls`, which is the Secret of the component's ingress. */
function serverSecret(name: TlsServer): string {
  return `${serviceOf(name)}-server-tls`;
}

/** Whether a name belongs to a component that can serve TLS. */
export function isServer(name: string): name is TlsServer {
  return name in rows && rows[name as PartName].tls === true;
}
