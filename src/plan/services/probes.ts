import { mergePod, type PodChanges } from "../objects/index.ts";
import { type PortedService, portsOf, type Protocol } from "./ports.ts";
import { scaleOf, type ScaleSettings } from "./scaling.ts";
import { serviceDefaults } from "./service-defaults.ts";

/** Health checks (probes) of a service. */
export interface ProbeArgs {
  /** Short for `readinessPath`. */
  readonly path?: string | undefined;
  /**
   * Path of the readiness probe, which must return 200; sent by HTTP with protocol grpc too. Not for protocol tcp.
   *
   * @default a connection; with a role /health, as in the sample app, and with grpc gRPC's own health service
   */
  readonly readinessPath?: string | undefined;
  /**
   * Path of the liveness probe, which must return 200; sent by HTTP with protocol grpc too. Not for protocol tcp.
   *
   * @default a connection; with a role and no readinessPath /api/job/alive/check, as in the sample app, and with grpc
   * gRPC's own health service
   */
  readonly livenessPath?: string | undefined;
  /** Port to probe, by its number or its name in `ports`. @default the main port */
  readonly port?: number | string | undefined;
  /** HTTPS does not verify the certificate. @default HTTP */
  readonly scheme?: "HTTP" | "HTTPS" | undefined;
  /** Command and arguments to run in the container instead of requesting a path; exit code 0 means healthy. */
  readonly command?: readonly string[] | undefined;
  /** Whether to use gRPC's own health service. @default by the protocol, with a role */
  readonly grpc?: boolean | undefined;
  /** Seconds between two checks. @default 5 */
  readonly periodSeconds?: number | undefined;
  /** Seconds until a check counts as failed. @default 1; 10 for a command, as each check starts a process */
  readonly timeoutSeconds?: number | undefined;
  /** Seconds from the container's start until it must respond. @default 300; with a role 60 */
  readonly startupSeconds?: number | undefined;
}

/** @typeParam Text type of a hostname, which may be known only later */
export interface ProbedService<Text = string> extends PortedService {
  readonly protocol?: Protocol | undefined;
  /** False: no probes. */
  readonly probes?: ProbeArgs | false | undefined;
  /** Hostname of external requests. */
  readonly hostname?: Text | undefined;
}

/** A probe handler, in the form of core/v1. */
export interface ProbeHandler<Text = string> {
  readonly exec?: { readonly command: string[] };
  readonly grpc?: { readonly port: number };
  readonly tcpSocket?: { readonly port: number | string };
  readonly httpGet?: {
    readonly path: string;
    readonly port: number | string;
    readonly scheme?: "HTTP" | "HTTPS";
    readonly httpHeaders?: { readonly name: string; readonly value: Text }[];
  };
}

export interface PlannedProbe<Text = string> extends ProbeHandler<Text> {
  readonly initialDelaySeconds?: number;
  readonly timeoutSeconds: number;
  readonly periodSeconds: number;
  readonly failureThreshold: number;
}

export type PlannedProbes<Text = string> = Partial<
  Readonly<Record<"startupProbe" | "readinessProbe" | "livenessProbe", PlannedProbe<Text>>>
>;

export const commandTimeoutSeconds = 10;

/**
 * The probes of a service; none if there is nothing to check, or no port to connect to.
 *
 * @param initialDelaySeconds time from the container's start until the first check @default none
 */
export function planProbes<Text = string>(
  service: ProbedService<Text>,
  initialDelaySeconds?: number,
): PlannedProbes<Text> {
  if (service.probes === false) return {};
  const settings = service.probes ?? {};
  const { ready, alive } = handlers(service, settings);
  const periodSeconds = settings.periodSeconds ?? 5;
  const { timeoutSeconds = settings.command === undefined ? 1 : commandTimeoutSeconds } = settings;
  const { startupSeconds = serviceDefaults(service).startupSeconds } = settings;
  const delay = initialDelaySeconds === undefined ? {} : { initialDelaySeconds };
  return {
    ...(ready && {
      startupProbe: { ...ready, ...delay, timeoutSeconds, periodSeconds: 1, failureThreshold: startupSeconds },
      readinessProbe: { ...ready, timeoutSeconds, periodSeconds, failureThreshold: 2 },
    }),
    ...(alive && { livenessProbe: { ...alive, timeoutSeconds, periodSeconds, failureThreshold: 3 } }),
  };
}

/** How long a rollout may make no progress. */
export const defaultProgressSeconds = 300;

/** Time for a new pod to be scheduled and to pull its image. */
const placingSeconds = 60;

/** How long one pod of a service can take to get ready, if its `startupSeconds` exceed the default deadline. */
export function slowStartSeconds({ probes }: Pick<ProbedService, "probes">): number | undefined {
  const { startupSeconds = 0 } = probes === false ? {} : (probes ?? {});
  return startupSeconds + placingSeconds > defaultProgressSeconds ? startupSeconds + placingSeconds : undefined;
}

/** How long the rollout of such a service can take, as it replaces one pod at a time; 0 for others. */
export function rolloutSeconds(service: Pick<ProbedService, "probes"> & ScaleSettings): number {
  return (slowStartSeconds(service) ?? 0) * (scaleOf(service)?.maxReplicas ?? 1);
}

/** How long a process must run to count as working, if no probe tells. */
export const minReadySeconds = 10;

/** @param changes the user's Kubernetes fields, which can add or remove probes of the container `main` */
export function probesOf<Text>(
  service: ProbedService<Text>,
  changes: readonly PodChanges[],
  main: string,
): PlannedProbes<Text> {
  const planned = { containers: [{ name: main, ...planProbes(service) }] };
  const { containers } = changes.reduce((spec, change) => mergePod(spec, change, { main, resources: {} }), planned);
  return containers.find(({ name }) => name === main) ?? {};
}

type ProbeHandlers<Text> = Readonly<Record<"ready" | "alive", ProbeHandler<Text> | undefined>>;

/**
 * Readiness checks the configured endpoint. Liveness only opens a connection, unless it is configured: restarting does
 * not help a process that is busy or waits for its database.
 */
function handlers<Text>(service: ProbedService<Text>, settings: ProbeArgs): ProbeHandlers<Text> {
  const main = mainPort(service, settings);
  const connect = main && { tcpSocket: { port: main.asked } };
  const byPath = (path: string | undefined): ProbeHandler<Text> | undefined =>
    path === undefined || main === undefined
      ? undefined
      : {
          httpGet: {
            path,
            port: main.asked,
            ...(settings.scheme !== undefined && { scheme: settings.scheme }),
            ...hostHeader(service),
          },
        };
  const byGrpc = main?.number === undefined ? undefined : { grpc: { port: main.number } };
  const byCommand = settings.command && { exec: { command: [...settings.command] } };
  const readyPath = settings.readinessPath ?? settings.path;
  const given = byCommand ?? (settings.grpc === true ? byGrpc : undefined) ?? byPath(readyPath);
  const livenessPath = byPath(settings.livenessPath);
  const { probePaths } = serviceDefaults(service);
  if (given === undefined && probePaths !== undefined) {
    const defaults = (path: string) =>
      service.protocol === "tcp" ? connect : service.protocol === "grpc" ? byGrpc : byPath(path);
    return { ready: defaults(probePaths.ready), alive: livenessPath ?? defaults(probePaths.alive) };
  }
  return { ready: given ?? connect, alive: livenessPath ?? connect };
}

function hostHeader<Text>(
  service: ProbedService<Text>,
): Pick<NonNullable<ProbeHandler<Text>["httpGet"]>, "httpHeaders"> {
  const { hostname } = service;
  return serviceDefaults(service).probesSendHostname && hostname !== undefined
    ? { httpHeaders: [{ name: "Host", value: hostname }] }
    : {};
}

/** The port for probes: a gRPC probe only supports port numbers, and UDP ports cannot be probed. */
function mainPort(
  service: PortedService,
  { port }: ProbeArgs,
): { asked: number | string; number?: number } | undefined {
  const ports = portsOf(service);
  if (typeof port === "number") return { asked: port, number: port };
  const found =
    port === undefined ? ports.find(({ protocol }) => protocol === "TCP") : ports.find(({ name }) => name === port);
  return found && { asked: found.name, number: found.port };
}
