import { type NamespaceRole, namespaceRoleOf, type SecuredPods, service as servicePods } from "../calls/index.ts";
import {
  blackboxExporter,
  exporterImages,
  type Exporters,
  isMember,
  isMeshed,
  type MeshMode,
  noExporters,
} from "../catalog/index.ts";
import { exposedTo } from "../connections/index.ts";
import type { Skipped } from "../features/index.ts";
import { portsOf, servicePortOf } from "../services/index.ts";
import { byKey } from "../util/index.ts";
import { type DatabaseService, exporterOf } from "./databases.ts";
import { type SiteService, siteRequests, type SiteSettings } from "./sites.ts";

interface WatchedService extends DatabaseService, SiteService, SecuredPods {
  readonly scrape: boolean;
  /** Undefined if the stack file has no `scrape`. */
  readonly scrapeAt?: object | undefined;
  readonly replicas?: number | undefined;
  readonly headless?: boolean | undefined;
  readonly mesh?: boolean | undefined;
  readonly exposedTo?: readonly ("ingress" | "outside")[] | undefined;
}

/** Settings of a stack that determine its exporters. */
export interface ExporterSettings extends SiteSettings {
  readonly services: Readonly<Record<string, WatchedService>>;
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  readonly mesh: MeshMode;
  readonly monitoring: {
    readonly prometheus: { readonly enabled: boolean };
    readonly existing?: { readonly prometheus?: object | undefined } | undefined;
  };
}

/**
 * The sites and databases of a stack that exporters watch.
 *
 * @param unavailable images that this environment lacks: their exporters are skipped
 */
export function planExporters(
  settings: ExporterSettings,
  unavailable: readonly string[],
): { readonly exporters: Exporters; readonly skipped: readonly Skipped[] } {
  const { prometheus, existing } = settings.monitoring;
  const all = prometheus.enabled || existing?.prometheus !== undefined ? watchedServices(settings) : noExporters;
  return {
    exporters: {
      sites: unavailable.includes(blackboxExporter.image) ? [] : all.sites,
      databases: all.databases.filter(({ image }) => !unavailable.includes(image)),
    },
    skipped: exporterImages(all)
      .filter((image) => unavailable.includes(image))
      .map((name) => ({ name, reason: `image ${name} is unavailable here` })),
  };
}

/** The blackbox exporter has no proxy, so in a mesh it requests only services whose visitors need no mutual TLS either. */
function acceptsPlainText(service: WatchedService, { mesh, ingress }: ExporterSettings): boolean {
  if (!isMeshed(mesh) || !isMember(service)) return true;
  return exposedTo(service).some(
    (from) => from === "outside" || (from === "ingress" && ingress.controller !== "istio"),
  );
}

function watchedServices(settings: ExporterSettings): Exporters {
  const watched = Object.entries(settings.services)
    .sort(byKey)
    .flatMap(([service, item]) => {
      const [main] = portsOf(item);
      const isOff = (!item.scrape && item.scrapeAt !== undefined) || item.replicas === 0;
      if (main === undefined || isOff) return [];
      const namespace = settings.namespaces[namespaceRoleOf(item)];
      const address = `${service}.${namespace}.svc:${item.headless === true ? main.port : servicePortOf(item)}`;
      return [{ item, address, service, namespace, target: { pods: servicePods(service, item), port: main.port } }];
    });
  return {
    sites: watched.flatMap(({ item, address, ...site }) => {
      const requests = acceptsPlainText(item, settings) ? siteRequests(item, address, settings) : [];
      return requests.length === 0 ? [] : [{ ...site, requests, hasIngress: item.ingress !== undefined }];
    }),
    databases: watched.flatMap(({ item, address, ...database }) => {
      const exporter = exporterOf(item, address, database.target.pods);
      return exporter === undefined ? [] : [{ ...database, ...exporter }];
    }),
  };
}
