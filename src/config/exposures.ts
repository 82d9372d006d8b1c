import { exposedParts, type PresentParts } from "../plan/catalog/index.ts";
import type { Exposure } from "../plan/features/index.ts";
import type { Ingress, Mesh, Monitoring, RegistryConfig, Ui } from "./schema/sections.ts";

/** Sections other than services that can expose ports; undefined if a section has problems. */
export interface Exposing {
  readonly registry: RegistryConfig | undefined;
  readonly monitoring: PresentParts<Monitoring> | undefined;
  readonly ingress: Ingress | undefined;
  readonly ui: Ui | undefined;
  readonly mesh: Mesh | undefined;
  /** Whether the cluster runs on local hosts, where all load balancers share one address. */
  readonly local: boolean;
}

/** The exposed ports of the services. */
export const exposuresOf = ({
  services,
}: {
  services: Readonly<Record<string, { expose?: Exposure | undefined }>>;
}): Exposure[] => Object.values(services).flatMap(({ expose }) => expose ?? []);

/** Exposures of other components that use a port of the services' address, by key. */
export function otherExposures({ monitoring, ingress, registry, ui, mesh, local }: Exposing): Record<string, Exposure> {
  const all: Record<string, Exposure | undefined> = {
    ...monitoringExposures(monitoring),
    "quorum:ui.headlamp.expose": ui?.headlamp.enabled ? ui.headlamp.expose : undefined,
    "quorum:mesh.kiali.expose": mesh?.kiali.enabled ? mesh.kiali.expose : undefined,
  };
  // The controller has its own address, except on a local cluster, where all share one.
  if (local && ingress !== undefined && ingress.controller !== "existing") {
    all["quorum:ingress.expose.httpPort"] = { port: ingress.expose.httpPort };
    all["quorum:ingress.expose.httpsPort"] = { port: ingress.expose.httpsPort };
  }
  // The same applies to the registry.
  if (local && registry !== undefined) all["quorum:registry.port"] = { port: registry.port };
  return Object.fromEntries(Object.entries(all).flatMap(([key, item]) => (item ? [[key, item]] : [])));
}

function monitoringExposures(monitoring: PresentParts<Monitoring> | undefined): Record<string, Exposure | undefined> {
  if (monitoring === undefined) return {};
  return Object.fromEntries(
    exposedParts.map((name) => {
      const { enabled, expose } = monitoring[name];
      return [`quorum:monitoring.${name}.expose`, enabled ? expose : undefined];
    }),
  );
}
