import { type Explanation, list, type Problem, problemAt } from "../util/index.ts";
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
  /** It can have the images of the local recipes. @default none */
  readonly mirror?: string | undefined;
}

type ServiceRoute = { readonly api: string; readonly basicAuth?: object | undefined };

/** All contradictions in the settings of Istio's installation, or with other settings. Types are already checked. */
export function installationProblems(inputs: InstallationInputs): Problem[] {
  const { mesh, ingress, local, monitoring } = inputs;
  const problems: Problem[] = [];
  const refuse = (key: string, details: Explanation) => problems.push(problemAt(`quorum:mesh.${key}`, details));
  if (mesh.mode !== "existing" && mesh.revision !== undefined) {
    refuse("revision", {
      value: `"${mesh.revision}"`,
      rule: "only an existing Istio (mode existing) has other revisions",
      fix: "remove it",
    });
  }
  if (mesh.mode !== "existing" && mesh.proxyImages !== undefined) {
    refuse("proxyImages", {
      value: list(mesh.proxyImages),
      rule: "only an existing Istio (mode existing) uses other proxy images",
      fix: "remove it",
    });
  }
  if (mesh.mode !== "install" && mesh.charts !== undefined)
    refuse("charts", {
      value: `"${mesh.charts}"`,
      rule: `mode is ${mesh.mode}, which installs nothing`,
      fix: "remove it",
    });
  if (mesh.mode !== "install" && mesh.kiali.enabled)
    refuse("kiali.enabled", {
      value: "true",
      rule: `mode is ${mesh.mode}, and Kiali is only installed with the stack's own Istio`,
      fix: "set it to false",
    });
  if (mesh.kiali.enabled && !monitoring.prometheus.enabled)
    refuse("kiali.enabled", {
      value: "true",
      rule: "Kiali needs Prometheus, which quorum:monitoring.prometheus.enabled disables",
      fix: "set both to the same value",
    });
  if (mesh.mode === "install" && mesh.build === "stock" && !local && inputs.mirror === undefined) {
    refuse("build", {
      value: '"stock"',
      rule: "only local hosts and a mirror have locally built images",
      fix: "remove it: Istio's official images also have metrics by caller and version",
    });
  }
  const sampled = mesh.telemetry?.samplingPercent;
  if (sampled !== undefined && monitoring["tls"] !== undefined) {
    refuse("telemetry.samplingPercent", {
      value: sampled,
      rule: "quorum:monitoring.tls is set, and proxies cannot send spans to a collector that requires TLS",
      fix: "remove it: spans of the services themselves are still sent",
    });
  }
  const { cpuLimitMillis, cpuMillis, memoryLimitMiB, memoryMiB } = mesh.proxy;
  if (cpuLimitMillis < cpuMillis)
    refuse("proxy.cpuLimitMillis", {
      value: cpuLimitMillis,
      rule: `the request (cpuMillis) is ${cpuMillis}`,
      fix: "set it to at least that",
    });
  if (memoryLimitMiB < memoryMiB)
    refuse("proxy.memoryLimitMiB", {
      value: memoryLimitMiB,
      rule: `the request (memoryMiB) is ${memoryMiB}`,
      fix: "set it to at least that",
    });
  return ingress.controller === "istio" ? [...problems, ...edgeProblems(inputs)] : problems;
}

function edgeProblems({ mesh, services, monitoring }: InstallationInputs): Problem[] {
  const problems: Problem[] = [];
  if (mesh.mode !== "install") {
    problems.push(
      problemAt("quorum:ingress.controller", {
        value: '"istio"',
        rule: `quorum:mesh.mode is ${mesh.mode}, which installs no gateway`,
        fix: "set that to install, or this to traefik or existing",
      }),
    );
  }
  for (const [name, item] of Object.entries(services)) {
    const key = `quorum:services.${name}`;
    if (item.ingress === undefined) continue;
    if (item.mesh === false)
      problems.push(
        problemAt(`${key}.mesh`, {
          value: "false",
          rule: "its ingress uses the mesh's gateway, which requires mutual TLS",
          fix: "remove it",
        }),
      );
    if (item.ingress.basicAuth !== undefined)
      problems.push(
        problemAt(`${key}.ingress.basicAuth`, {
          value: "set",
          rule: "the mesh's gateway does not support basic authentication",
          fix: "remove it, require tokens with quorum:mesh.jwt, or set quorum:ingress.controller to traefik",
        }),
      );
    if (item.ingress.api !== "Ingress")
      problems.push(
        problemAt(`${key}.ingress.api`, {
          value: `"${item.ingress.api}"`,
          rule: "controller istio uses the mesh's own routes",
          fix: "remove it",
        }),
      );
  }
  const parts = Object.entries(monitoring)
    .filter(([, part]) => typeof part === "object" && part !== null && "ingress" in part && part.ingress !== undefined)
    .map(([name]) => name);
  for (const part of parts) {
    problems.push(
      problemAt(`quorum:monitoring.${part}.ingress`, {
        value: "set",
        rule: `the mesh's gateway only routes to services in the mesh, and ${list([part])} is not`,
        fix: "use expose, or set quorum:ingress.controller to traefik",
      }),
    );
  }
  return problems;
}
