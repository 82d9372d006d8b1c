import { type Call, calleeOf } from "../calls/index.ts";
import { claimName, list, oneProblem, type Problem, problemAt } from "../util/index.ts";
import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";
import { type PortedService, portsOf } from "./ports.ts";
import type { ProbeArgs } from "./probes.ts";

/** Service settings that need a port, and the ports that it has. */
export interface ListeningService
  extends
    PortedService,
    Slice<ServiceKeys, "servicePort?" | "expose?.{}" | "ingress?.{}" | "route?.{}" | "headless?" | "affinitySeconds?"> {
  readonly scrape?: boolean | undefined;
  readonly exposedTo?: readonly string[] | undefined;
  readonly calledFrom?: readonly object[] | undefined;
  readonly probes?: ProbeArgs | false | undefined;
}

interface Caller {
  readonly call?: string | undefined;
  readonly calls?: readonly Call[] | undefined;
}

const needPort = ["expose", "ingress", "route", "servicePort", "affinitySeconds", "exposedTo", "calledFrom"] as const;

/** All settings that would send traffic to a port on which a service does not listen. */
export function portProblems(name: string, service: ListeningService): Problem[] {
  const key = `quorum:services.${name}`;
  const ports = portsOf(service);
  if (ports.length === 0) {
    const fix = `set ${key}.port to the one that it listens on, or remove it`;
    const probes = service.probes === false ? undefined : service.probes;
    const isRequested = probes !== undefined && probes.command === undefined && typeof probes.port !== "number";
    return [
      ...needPort.filter((field) => service[field] !== undefined),
      ...(service.scrape === true ? ["scrape"] : []),
      ...(isRequested && (probes.path ?? probes.readinessPath ?? probes.livenessPath ?? probes.grpc) !== undefined
        ? ["probes"]
        : []),
    ].map((field) => problemAt(`${key}.${field}`, { value: "set", rule: `${name} has no port for it`, fix }));
  }
  const taken = new Map<string, string>();
  const twice = ports.flatMap(({ name: port, port: number, protocol }): Problem[] => {
    const portKey = `${number}/${protocol}`;
    const other = claimName(taken, portKey, port);
    if (other === undefined) return [];
    return [problemAt(`${key}.ports.${port}`, { value: portKey, rule: `${other} is too`, fix: "remove one of them" })];
  });
  const probes = service.probes === false ? undefined : service.probes?.port;
  if (typeof probes !== "string" || ports.some((port) => port.name === probes)) return twice;
  const names = Object.keys(service.ports ?? {});
  const known = names.length === 0 ? "it has none; set the number" : `they are ${list(names)}; set it to one of them`;
  return [
    ...twice,
    problemAt(`${key}.probes.port`, {
      value: `"${probes}"`,
      rule: `it must be a number or a name of ${key}.ports: ${known}`,
    }),
  ];
}

/** Calls to services without a port. */
export function callsWithoutPort(
  key: string,
  { call, calls = [] }: Caller,
  services: Readonly<Record<string, PortedService>>,
): Problem[] {
  const named = [
    ...(call === undefined ? [] : [{ at: `${key}.call`, name: call.split("/")[0] ?? "" }]),
    ...calls.map((item, index) => ({ at: `${key}.calls.${index}`, name: calleeOf(item) })),
  ];
  return named.flatMap(({ at, name }): Problem[] => {
    const callee = Object.hasOwn(services, name) ? services[name] : undefined;
    if (callee === undefined || portsOf(callee).length > 0 || key === `quorum:services.${name}`) return [];
    return oneProblem(at, {
      rule: `refers to ${name}, which has no port`,
      fix: `set quorum:services.${name}.port to the port that it listens on, or remove it`,
    });
  });
}
