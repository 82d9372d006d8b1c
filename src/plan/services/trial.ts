import { type PortedService, portsOf, type Protocol } from "./ports.ts";
import { minReadySeconds, type PlannedProbes } from "./probes.ts";
import { scaleOf, type ScaleSettings } from "./scaling.ts";

/** How long a container on trial must run before it gets requests. A server such as gunicorn opens its port before it loads the app. */
export const trialDelaySeconds = 5;

interface VisitedService extends PortedService {
  readonly protocol?: Protocol | undefined;
  readonly expose?: unknown;
  readonly ingress?: unknown;
}

/** The port at which visitors reach a service with HTTP; undefined if they do not. */
export function visitorPort(service: VisitedService): number | undefined {
  const { expose, ingress, protocol = "http" } = service;
  return protocol === "http" && (expose ?? ingress) !== undefined ? portsOf(service)[0]?.port : undefined;
}

/** Whether an open port is all that makes a container ready. */
export function onlyConnects({ startupProbe, readinessProbe }: PlannedProbes<unknown>): boolean {
  return startupProbe?.tcpSocket !== undefined && readinessProbe?.tcpSocket !== undefined;
}

/** How much longer a rollout takes if each new pod is on trial. */
export function trialSeconds(service: ScaleSettings): number {
  return (trialDelaySeconds + minReadySeconds) * (scaleOf(service)?.maxReplicas ?? 1);
}
