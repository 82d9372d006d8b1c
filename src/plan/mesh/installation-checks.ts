import { list, type Problem } from "../util/index.ts";
import type { MeshMode } from "../catalog/index.ts";
import type { ServiceKeys, Slice, StackKeys } from "../../config/schema/slice.ts";

/** Settings that determine how Istio is installed, and those that depend on it. */
export interface InstallationInputs {
  readonly mesh: MeshMode &
    Slice<
      StackKeys["mesh"],
      "proxyImages?" | "charts?" | "build?" | "proxy" | "kiali.enabled" | "telemetry?.samplingPercent?"
    >;
  readonly ingress: { readonly controller: "traefik" | "istio" | "existing" };
  readonly services: Readonly<
    Record<string, Slice<ServiceKeys, "mesh?"> & { readonly ingress?: ServiceRoute | undefined }>
  >;
  readonly monitoring: { readonly prometheus: { readonly enabled: boolean } } & Readonly<Record<string, unknown>>;
  /** Whether the hosts are processes of this machine, whose images may be built here. */
  readonly local: boolean;
}

type ServiceRoute = { readonly api: string; readonly basicAuth?: object | undefined };

/** All contradictions in the settings of Istio's installation, or with other settings. Types are already checked. */
export function installationProblems(needs: InstallationInputs): Problem[] {
  const { mesh, ingress, local, monitoring } = needs;
  const problems: Problem[] = [];
  const refuse = (key: string, text: string) => problems.push({ key: `quorum:mesh.${key}`, text });
  if (mesh.mode !== "existing" && mesh.revision !== undefined) {
    refuse(
      "revision",
      `is "${mesh.revision}", but only an existing Istio (mode existing) has other revisions; remove it`,
    );
  }
  if (mesh.mode !== "existing" && mesh.proxyImages !== undefined) {
    refuse(
      "proxyImages",
      `is ${list(mesh.proxyImages)}, but only an existing Istio (mode existing) uses other proxy images; remove it`,
    );
  }
  if (mesh.mode !== "install" && mesh.charts !== undefined)
    refuse("charts", `is "${mesh.charts}", but mode is ${mesh.mode}, which installs nothing; remove it`);
  if (mesh.mode !== "install" && mesh.kiali.enabled)
    refuse(
      "kiali.enabled",
      `is true, but mode is ${mesh.mode}, and Kiali is only installed with the stack's own Istio; set it to false`,
    );
  if (mesh.kiali.enabled && !monitoring.prometheus.enabled)
    refuse(
      "kiali.enabled",
      "is true, but Kiali needs Prometheus, which quorum:monitoring.prometheus.enabled disables; set both to the same value",
    );
  if (mesh.mode === "install" && mesh.build === "stock" && !local) {
    refuse(
      "build",
      `is "stock", but only local hosts run locally built images; remove it: Istio's official images also have metrics by caller and version`,
    );
  }
  const sampled = mesh.telemetry?.samplingPercent;
  if (sampled !== undefined && monitoring["tls"] !== undefined) {
    refuse(
      "telemetry.samplingPercent",
      `is ${sampled}, but quorum:monitoring.tls is set, and proxies cannot send spans to a collector that requires TLS; remove it: spans of the services themselves are still sent`,
    );
  }
  const { cpuLimitMillis, cpuMillis, memoryLimitMiB, memoryMiB } = mesh.proxy;
  if (cpuLimitMillis < cpuMillis)
    refuse(
      "proxy.cpuLimitMillis",
      `is ${cpuLimitMillis}, but the request (cpuMillis) is ${cpuMillis}; set it to at least that`,
    );
  if (memoryLimitMiB < memoryMiB)
    refuse(
      "proxy.memoryLimitMiB",
      `is ${memoryLimitMiB}, but the request (memoryMiB) is ${memoryMiB}; set it to at least that`,
    );
  return ingress.controller === "istio" ? [...problems, ...edgeProblems(needs)] : problems;
}

function edgeProblems({ mesh, services, monitoring }: InstallationInputs): Problem[] {
  const problems: Problem[] = [];
  if (mesh.mode !== "install") {
    problems.push({
      key: "quorum:ingress.controller",
      text: `is "istio", but quorum:mesh.mode is ${mesh.mode}, which installs no gateway; set that to install, or this to traefik or existing`,
    });
  }
  for (const [name, item] of Object.entries(services)) {
    const key = `quorum:services.${name}`;
    if (item.ingress === undefined) continue;
    if (item.mesh === false)
      problems.push({
        key: `${key}.mesh`,
        text: "is false, but its ingress uses the mesh's gateway, which requires mutual TLS; remove it",
      });
    if (item.ingress.basicAuth !== undefined)
      problems.push({
        key: `${key}.ingress.basicAuth`,
        text: "is set, but the mesh's gateway does not support basic authentication; remove it, require tokens with quorum:mesh.jwt, or set quorum:ingress.controller to traefik",
      });
    if (item.ingress.api !== "Ingress")
      problems.push({
        key: `${key}.ingress.api`,
        text: `is "${item.ingress.api}", but controller istio uses the mesh's own routes; remove it`,
      });
  }
  const parts = Object.entries(monitoring)
    .filter(([, part]) => typeof part === "object" && part !== null && "ingress" in part && part.ingress !== undefined)
    .map(([name]) => name);
  for (const part of parts) {
    problems.push({
      key: `quorum:monitoring.${part}.ingress`,
      text: `is set, but the mesh's gateway only routes to services in the mesh, and ${list([part])} is not; use expose, or set quorum:ingress.controller to traefik`,
    });
  }
  return problems;
}
