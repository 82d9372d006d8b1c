import { grafanaRole, parts, type PartTls, type SignInSettings, tlsFiles } from "../catalog/index.ts";
import type { DashboardFolder, DatasourceUid } from "./dashboards.ts";
import { type OwnDatasource, provisionedDatasources } from "./own-datasources.ts";

/**
 * Secrets that are generated in the cluster: the initial password of the user `admin`, and the database's encryption
 * key.
 */
export const grafanaAdminSecret = { name: "grafana-admin", key: "admin-password" } as const;
export const grafanaEncryptionSecret = { name: "grafana-encryption", key: "secret-key" } as const;

/** Directories in Grafana's container. */
export const grafanaPaths = {
  config: "/etc/grafana",
  secrets: "/etc/grafana-secrets",
  dashboards: "/etc/grafana-dashboards",
  data: "/var/lib/grafana",
} as const;
/** File in the secrets directory with the client secret for sign-in. */
export const clientSecretFile = "client-secret";

/** Seconds until a changed file updates its dashboard. */
const dashboardSeconds = 15;
const orgId = 1;

/** Inputs of Grafana's configuration. */
export interface GrafanaSettings {
  /** Its external URL; undefined: access by `kubectl port-forward`. */
  readonly url?: string | undefined;
  /** Whether users can view dashboards without signing in. */
  readonly anonymousViewers: boolean;
  readonly signIn?: SignInSettings | undefined;
  /** URLs of the datasources that the stack has. */
  readonly datasources: Readonly<Partial<Record<DatasourceUid, string>>>;
  /** The user's own datasources. @default none */
  readonly ownDatasources?: readonly OwnDatasource[] | undefined;
  /** Namespaces of the stack's services, by their names. @default none */
  readonly serviceNamespaces?: Readonly<Record<string, string>> | undefined;
  /** Plugins that are fetched from Grafana's catalog: `id` or `id@version`. @default none */
  readonly plugins?: readonly string[] | undefined;
  /** Scrape interval in seconds; rates are queried over at least four intervals. */
  readonly scrapeIntervalSeconds: number;
  readonly folders: readonly DashboardFolder[];
  /** Secret with its certificate; undefined: no TLS. */
  readonly tls?: PartTls | undefined;
}

type Section = Readonly<Record<string, string | number | boolean | undefined>>;

/** Files of `/etc/grafana`, by path. They contain no secrets, which are read from separate files. */
export function grafanaFiles(settings: GrafanaSettings): Record<string, string> {
  return {
    "grafana.ini": grafanaIni(settings),
    // JSON is YAML.
    "provisioning/datasources/datasources.yaml": `${JSON.stringify(datasources(settings), null, 2)}\n`,
    "provisioning/dashboards/dashboards.yaml": `${JSON.stringify(providers(settings), null, 2)}\n`,
  };
}

function grafanaIni({ url, anonymousViewers, signIn, tls, plugins = [] }: GrafanaSettings): string {
  const secure = url?.startsWith("https://") ?? false;
  const fromFile = (name: string) => `$__file{${grafanaPaths.secrets}/${name}}`;
  const sections: Record<string, Section> = {
    paths: { data: grafanaPaths.data, provisioning: `${grafanaPaths.config}/provisioning` },
    server: {
      http_port: parts.grafana.port,
      root_url: url && `${url}/`,
      ...(tls?.serves === true && {
        protocol: "https",
        cert_file: tlsFiles.certificate,
        cert_key: tlsFiles.key,
        // A renewed certificate is reloaded without a restart.
        certs_watch_interval: "1m",
      }),
    },
    database: { type: "sqlite3", wal: true },
    security: {
      admin_user: "admin",
      admin_password: fromFile(grafanaAdminSecret.key),
      secret_key: fromFile(grafanaEncryptionSecret.key),
      cookie_secure: secure,
      cookie_samesite: "lax",
      strict_transport_security: secure,
      disable_gravatar: true,
    },
    users: {
      allow_sign_up: false,
      allow_org_create: false,
      auto_assign_org: true,
      auto_assign_org_role: "Viewer",
      // Links between a log line and its trace open Explore, which viewers could not use otherwise. They still cannot
      // save anything.
      viewers_can_edit: true,
    },
    "auth.anonymous": { enabled: anonymousViewers, org_role: "Viewer", hide_version: true },
    ...(signIn && { "auth.generic_oauth": oauth(signIn, fromFile(clientSecretFile)) }),
    analytics: {
      reporting_enabled: false,
      check_for_updates: false,
      check_for_plugin_updates: false,
      feedback_links_enabled: false,
    },
    news: { news_feed_enabled: false },
    plugins: { plugin_admin_enabled: false, public_key_retrieval_disabled: true, ...fetched(plugins) },
    snapshots: { enabled: false, external_enabled: false },
    public_dashboards: { enabled: false },
    metrics: { enabled: true },
    log: { mode: "console" },
    "log.console": { format: "json" },
  };
  return Object.entries(sections)
    .map(([name, section]) => `[${name}]\n${lines(section)}\n`)
    .join("\n");
}

/** Plugins that are not in the image are downloaded, so only configured ones. */
function fetched(plugins: readonly string[]): Section {
  if (plugins.length === 0) return { preinstall_disabled: true };
  return { preinstall: plugins.join(","), preinstall_auto_update: false, disable_plugins: defaultApps.join(",") };
}

/** Apps that Grafana would also download by default. */
const defaultApps = ["lokiexplore", "pyroscope", "exploretraces", "metricsdrilldown"].map(
  (name) => `grafana-${name}-app`,
);

function lines(section: Section): string {
  return Object.entries(section)
    .flatMap(([key, value]) => (value === undefined ? [] : [`${key} = ${value}`]))
    .join("\n");
}

function oauth(signIn: SignInSettings, clientSecret: string): Section {
  return {
    enabled: true,
    name: "Single sign-on",
    allow_sign_up: true,
    client_id: signIn.clientId,
    client_secret: clientSecret,
    scopes: signIn.scopes.join(" "),
    auth_url: signIn.authUrl,
    token_url: signIn.tokenUrl,
    api_url: signIn.apiUrl,
    use_pkce: true,
    role_attribute_path: grafanaRole(signIn),
    // Users without any of the roles are denied access.
    role_attribute_strict: signIn.groups.length > 0,
    tls_client_ca: signIn.caCertificate && `${grafanaPaths.config}/ca.crt`,
  };
}

function datasources(settings: GrafanaSettings): object {
  const { datasources: urls, scrapeIntervalSeconds, ownDatasources = [], serviceNamespaces = {} } = settings;
  const has = (uid: DatasourceUid) => urls[uid] !== undefined;
  const all: Record<DatasourceUid, { readonly name: string; readonly jsonData: object }> = {
    prometheus: {
      name: "Prometheus",
      jsonData: {
        httpMethod: "POST",
        prometheusType: "Prometheus",
        timeInterval: `${scrapeIntervalSeconds}s`,
        ...(has("alertmanager") && { alertmanagerUid: "alertmanager" }),
      },
    },
    loki: { name: "Loki", jsonData: { maxLines: 1000, ...(has("zipkin") && { derivedFields: tracesOfLogs }) } },
    zipkin: { name: "Zipkin", jsonData: { nodeGraph: { enabled: true }, ...(has("loki") && logsOfTraces) } },
    alertmanager: {
      name: "Alertmanager",
      jsonData: { implementation: "prometheus", handleGrafanaManagedAlerts: false },
    },
  };
  return {
    apiVersion: 1,
    // Deletes datasources that are no longer listed.
    prune: true,
    datasources: [
      ...provisionedDatasources(ownDatasources, grafanaPaths.secrets, serviceNamespaces),
      ...Object.entries(all)
        .filter(([uid]) => has(uid as DatasourceUid))
        .map(([uid, { name, jsonData }]) => ({
          name,
          uid,
          type: uid,
          orgId,
          access: "proxy",
          url: urls[uid as DatasourceUid],
          isDefault: uid === "prometheus",
          editable: false,
          ...(urls[uid as DatasourceUid]?.startsWith("https://") === true
            ? {
                jsonData: { ...jsonData, tlsAuthWithCACert: true },
                secureJsonData: { tlsCACert: `$__file{${tlsFiles.authority}}` },
              }
            : { jsonData }),
        })),
    ],
  };
}

/** From a log line to its trace, by the id that the collector found in the line. */
const tracesOfLogs = [
  {
    name: "Trace",
    matcherType: "label",
    matcherRegex: "trace_id",
    datasourceUid: "zipkin",
    url: "$${__value.raw}",
    urlDisplayLabel: "Show trace",
  },
];

/** From a trace to all lines with its id, some minutes around it. */
const logsOfTraces = {
  tracesToLogsV2: {
    datasourceUid: "loki",
    spanStartTimeShift: "-10m",
    spanEndTimeShift: "10m",
    customQuery: true,
    query: '{source=~".+"} | trace_id="$${__trace.traceId}"',
  },
};

function providers({ folders }: GrafanaSettings): object {
  return {
    apiVersion: 1,
    providers: folders.map(({ folder, title }) => ({
      name: folder,
      orgId,
      folder: title,
      folderUid: folder,
      type: "file",
      disableDeletion: false,
      allowUiUpdates: false,
      updateIntervalSeconds: dashboardSeconds,
      options: { path: `${grafanaPaths.dashboards}/${folder}` },
    })),
  };
}
