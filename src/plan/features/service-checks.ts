import { imageNameProblem, type ImageSources } from "../images/index.ts";
import { imagesByKey } from "../workloads/index.ts";
import { claimName, type Problem, problemAt } from "../util/index.ts";
import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";

/** The external address and ports of a Service. */
export interface Exposure {
  readonly port: number;
  readonly hostname?: string | undefined;
  /** Requested load balancer address. */
  readonly address?: string | undefined;
  /** Additional ports. */
  readonly ports?: readonly { readonly port: number; readonly protocol: string }[] | undefined;
}

/** Service settings that are checked against the rest of the stack. */
export interface ServiceSettings extends Slice<ServiceKeys, "image" | "versions?.*.image?"> {
  readonly expose?: Exposure | undefined;
  /** Protocol of the main port. */
  readonly protocol?: string | undefined;
}

/** Context that a service is checked against. */
export interface ServiceContext {
  readonly images: ImageSources;
  /** Exposures that are not services of the user, by their key. */
  readonly others: Readonly<Record<string, Exposure>>;
  /** All exposures share one address, as on a local cluster. */
  readonly oneAddress: boolean;
}

/** All problems in the combination of services. Types are already checked. */
export function serviceProblems(
  services: Readonly<Record<string, ServiceSettings>>,
  context: ServiceContext,
): Problem[] {
  const images = Object.entries(services).flatMap(([name, service]) =>
    imagesByKey(`quorum:services.${name}`, service).flatMap(
      ([at, image]) => imageNameProblem(at, image, context.images) ?? [],
    ),
  );
  return [...images, ...exposureProblems(services, context)];
}

function exposureProblems(
  services: Readonly<Record<string, ServiceSettings>>,
  { others, oneAddress }: ServiceContext,
): Problem[] {
  const taken = new Map<string, string>(
    Object.entries(others).map(([key, exposure]) => [listenerOf(exposure, oneAddress), key]),
  );
  const problems: Problem[] = [];
  for (const [name, { expose, protocol }] of Object.entries(services)) {
    if (expose === undefined) continue;
    const key = `quorum:services.${name}.expose`;
    const ports = [
      { at: "port", port: expose.port, protocol: protocol === "udp" ? "UDP" : "TCP" },
      ...(expose.ports ?? []).map((port, index) => ({ ...port, at: `ports.${index}` })),
    ];
    for (const { at, port, protocol } of ports) {
      const listener = listenerOf({ ...expose, port }, oneAddress, protocol);
      const other = claimName(taken, listener, key);
      if (other !== undefined) {
        problems.push(
          problemAt(`${key}.${at}`, {
            value: port,
            rule: `${other} already has that port`,
            fix: `set another${oneAddress ? "" : ", or different hostnames"}`,
          }),
        );
      }
    }
  }
  return problems;
}

function listenerOf(exposure: Exposure, oneAddress: boolean, protocol = "TCP"): string {
  return `${oneAddress ? "" : (exposure.address ?? exposure.hostname ?? "")}:${exposure.port}/${protocol}`;
}
