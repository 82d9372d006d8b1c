import { part, type Peer } from "../calls/index.ts";

/** Each scrape is a request to an app or a login to a database, so they are rarer than others. */
export const exporterIntervalSeconds = 30;

/** The blackbox exporter: one pod that sends the requests of all site checks. */
export const blackboxExporter = {
  image: "blackbox-exporter",
  pods: part("monitoring", "blackbox-exporter"),
  port: 9115,
  job: "quorum-sites",
} as const;

/** What the exporters of all databases have in common. */
export const databaseExporter = {
  port: 9187,
  job: "quorum-databases",
  /** Label of their pods, with the name of the database's service. */
  label: "quorum.dev/exporter-of",
} as const;

/** Modules of the blackbox exporter. `forwarded` tells an app that its ingress has terminated TLS. */
export type SiteModule = "direct" | "forwarded";

/** A request that the blackbox exporter repeats. */
export interface SiteRequest {
  /** Whether it is sent to the Service or to the public URL. */
  readonly check: "service" | "public";
  readonly url: string;
  readonly module: SiteModule;
  /** The header Host. @default that of the URL */
  readonly hostname?: string | undefined;
  /** Pattern of the header Location with which a public URL redirects to itself. @default redirects are not checked */
  readonly selfLocation?: string | undefined;
}

/** The module that fails a service's public URL for its `selfLocation`. */
export const publicModule = (service: string): string => `public-${service}`;

interface Watched {
  readonly service: string;
  readonly namespace: string;
  /** The service's pods, and their main port. */
  readonly target: { readonly pods: Peer; readonly port: number };
}

/** An HTTP service that has visitors. */
export interface WatchedSite extends Watched {
  readonly requests: readonly SiteRequest[];
  readonly hasIngress: boolean;
}

/** A database, and the exporter that logs in to it. */
export interface WatchedDatabase extends Watched {
  readonly engine: "postgres" | "redis";
  /** Name of the exporter's image in data/images.yaml. */
  readonly image: string;
  readonly pods: Peer;
  readonly args: readonly string[];
  /** The exporter's variables, in which `$(NAME)` is a variable of the database. */
  readonly env: Readonly<Record<string, string>>;
  /** Values of the database's variables if it does not set them. */
  readonly defaults: Readonly<Record<string, string>>;
  /** Pattern of the metrics to keep. */
  readonly metrics: string;
  /** Size of the volume or the memory that holds its data; undefined if that has none. */
  readonly capacityBytes: number | undefined;
}

/** The services that are watched without metrics of their own. */
export interface Exporters {
  readonly sites: readonly WatchedSite[];
  readonly databases: readonly WatchedDatabase[];
}

export const noExporters: Exporters = { sites: [], databases: [] };

/** Images of a stack's exporters. */
export function exporterImages({ sites, databases }: Exporters = noExporters): string[] {
  return [...new Set([...(sites.length > 0 ? [blackboxExporter.image] : []), ...databases.map(({ image }) => image)])];
}

/** Images of all exporters, which stacks before edition 4 do not know. */
export const allExporterImages: readonly string[] = [blackboxExporter.image, "postgres-exporter", "redis-exporter"];
