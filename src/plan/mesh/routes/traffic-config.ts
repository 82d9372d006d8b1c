import { clusterNetwork, type NetworkSettings } from "../../calls/index.ts";
import type { Problem } from "../../util/index.ts";
import { workloadEntries } from "../../workloads/index.ts";
import type { Slice, StackKeys } from "../../../config/schema/slice.ts";
import { externalProblems } from "./external-checks.ts";
import { withKnownPorts } from "./known-ports.ts";
import { isMeshed, type MeshMode } from "../../catalog/index.ts";
import { type CheckedTraffic, trafficProblems, type TrafficContext } from "./traffic-checks.ts";
import type { ExternalHost, JwtSettings } from "./traffic-settings.ts";

/** The parts of a configuration that determine traffic between services. */
export interface TrafficConfig extends Slice<StackKeys, "ingress.controller" | "monitoring.prometheus.enabled"> {
  readonly mesh: MeshMode & {
    readonly external: Readonly<Record<string, ExternalHost>>;
    readonly jwt?: JwtSettings | undefined;
  };
  readonly services: Readonly<Record<string, CheckedTraffic>>;
  readonly jobs: TrafficContext["jobs"];
  readonly controlPlane: NetworkSettings & { readonly local?: boolean };
}

/** All contradictions in a configuration's settings for traffic between services. Types are already checked. */
export function trafficConfigProblems(config: TrafficConfig, declared: readonly string[]): Problem[] {
  const { mesh, jobs, ingress, monitoring, controlPlane } = config;
  const services = isMeshed(mesh) ? withKnownPorts(config.services) : config.services;
  return [
    ...trafficProblems(services, {
      mesh,
      jobs,
      local: controlPlane.mode === "kubeadm" && (controlPlane.local ?? false),
      prometheus: monitoring.prometheus.enabled,
    }),
    ...externalProblems(mesh, {
      services: [...declared, ...Object.keys(jobs)],
      inside: clusterNetwork(controlPlane).inside,
      controller: ingress.controller,
      callers: workloadEntries({ services, jobs }),
    }),
  ];
}
