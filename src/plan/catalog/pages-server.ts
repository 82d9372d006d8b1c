/** Name of the page's image among those that a stack builds. */
export const pageImage = "quorum-dashboards";

/** Paths in the pod of the pages server. */
export const pagesPaths = {
  /** The built pages, one directory each: part of the image. */
  pages: "/srv",
  /** Data that the pages load at run time. */
  data: "/data",
  config: "/etc/pages",
  configFile: "caddy.json",
} as const;

/** Path of the server's health check, which no page uses. */
export const healthPath = "/healthz";

export interface PagesServerSettings {
  readonly port: number;
  /** Port of the server's own metrics. */
  readonly metricsPort: number;
  /** URL of Prometheus. */
  readonly prometheus: string;
  /** File with the CA of its certificate. @default it uses plain HTTP */
  readonly authorityFile?: string | undefined;
}

/** Paths of Prometheus' API that read series and rules, and change nothing. */
const queries = ["query", "query_range", "labels", "label/*/values", "series", "metadata", "rules"];

/** Longer than the longest query that Prometheus allows. */
const responseSeconds = 125;

/** The dashboards only send requests to their own server, and cannot be embedded in other sites. Their libraries set inline styles. */
const contentPolicy = [
  "default-src 'self'",
  "img-src 'self' data:",
  "font-src 'self' data:",
  "style-src 'self' 'unsafe-inline'",
  "object-src 'none'",
  "base-uri 'self'",
  "frame-ancestors 'none'",
].join("; ");

/**
 * The configuration of Caddy: it serves the built pages with their data, and passes queries on to Prometheus.
 *
 * @see https://caddyserver.com/docs/json/
 */
export function pagesServerConfig({ port, metricsPort, prometheus, authorityFile }: PagesServerSettings): object {
  const { host } = new URL(prometheus);
  const api = "/dashboards/prometheus";
  const server = (listen: number, routes: readonly object[]) => ({
    listen: [`:${listen}`],
    automatic_https: { disable: true },
    protocols: ["h1"],
    read_header_timeout: "10s",
    routes: [...routes, { handle: [{ handler: "static_response", status_code: 404 }] }],
  });
  const file = (root: string) => ({ handler: "file_server", root, index_names: ["index.html"] });
  const headers = (set: Readonly<Record<string, string>>) => ({
    handler: "headers",
    response: { set: Object.fromEntries(Object.entries(set).map(([name, value]) => [name, [value]])), deferred: true },
  });
  const compressed = { precompressed: { br: {}, gzip: {} }, precompressed_order: ["br", "gzip"] };
  return {
    admin: { disabled: true, config: { persist: false } },
    logging: { logs: { default: { level: "WARN" } } },
    apps: {
      http: {
        metrics: {},
        servers: {
          pages: server(port, [
            {
              match: [{ path: [healthPath] }],
              handle: [{ handler: "static_response", status_code: 200 }],
              terminal: true,
            },
            {
              match: [{ path: queries.map((name) => `${api}/api/v1/${name}`), method: ["GET", "POST"] }],
              handle: [
                { handler: "rewrite", strip_path_prefix: api },
                {
                  handler: "reverse_proxy",
                  upstreams: [{ dial: host }],
                  // A replaced Prometheus pod or a lost packet causes a short wait instead of an empty panel.
                  load_balancing: { try_duration: "10s", try_interval: "250ms" },
                  // The user has already signed in here, and Prometheus does not need the credentials.
                  headers: { request: { delete: ["Authorization", "Cookie"], set: { Host: [host] } } },
                  transport: {
                    protocol: "http",
                    dial_timeout: "5s",
                    response_header_timeout: `${responseSeconds}s`,
                    ...(authorityFile !== undefined && {
                      tls: { ca: { provider: "file", pem_files: [authorityFile] } },
                    }),
                  },
                },
              ],
              terminal: true,
            },
            // The rest of Prometheus' API is not available to pages.
            {
              match: [{ path: [`${api}/*`] }],
              handle: [{ handler: "static_response", status_code: 404 }],
              terminal: true,
            },
            {
              match: [{ not: [{ method: ["GET", "HEAD"] }] }],
              handle: [{ handler: "static_response", status_code: 405 }],
              terminal: true,
            },
            {
              match: [{ path: ["/"] }],
              handle: [{ handler: "static_response", status_code: 302, headers: { Location: ["/dashboards/"] } }],
              terminal: true,
            },
            {
              match: [{ path: ["/dashboards/data/*"] }],
              handle: [
                headers({ "Cache-Control": "no-cache" }),
                { handler: "rewrite", strip_path_prefix: "/dashboards/data" },
                file(pagesPaths.data),
              ],
              terminal: true,
            },
            {
              // Their file names change with their content.
              match: [{ path: ["/*/assets/*"] }],
              handle: [
                headers({
                  "Cache-Control": "public, max-age=31536000, immutable",
                  "X-Content-Type-Options": "nosniff",
                }),
                { ...file(pagesPaths.pages), ...compressed },
              ],
              terminal: true,
            },
            {
              // A single page serves every dashboard, at paths below it.
              match: [{ path: ["/dashboards", "/dashboards/*"] }],
              handle: [
                headers({
                  "Cache-Control": "no-cache",
                  "Content-Security-Policy": contentPolicy,
                  "Referrer-Policy": "same-origin",
                  "X-Content-Type-Options": "nosniff",
                }),
                { handler: "rewrite", uri: "/dashboards/index.html" },
                { ...file(pagesPaths.pages), ...compressed },
              ],
              terminal: true,
            },
          ]),
          metrics: server(metricsPort, [
            { match: [{ path: ["/metrics"] }], handle: [{ handler: "metrics" }], terminal: true },
          ]),
        },
      },
    },
  };
}
