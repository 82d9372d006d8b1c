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
  readonly loadBalancerClass?: string | undefined;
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
  /** Whether the cluster's default load balancers listen on the same addresses, as on k3s. @default each gets its own */
  readonly sharesAddresses?: boolean | undefined;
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
  { others, oneAddress, sharesAddresses = false }: ServiceContext,
): Problem[] {
  const listenerOf = (key: string, { address, hostname, loadBalancerClass, port }: Exposure, protocol = "TCP") => {
    const assigned = sharesAddresses && loadBalancerClass === undefined ? "" : key;
    return `${oneAddress ? "" : (address ?? hostname ?? assigned)}:${port}/${protocol}`;
  };
  const taken = new Map<string, string>(
    Object.entries(others).map(([key, exposure]) => [listenerOf(key, exposure), key]),
  );
  const problems: Problem[] = [];
  for (const [name, { expose, protocol }] of Object.entries(services)) {
    if (expose === undefined) continue;
    const key = `quorum:services.${name}.expose`;
    const named = (["address", "hostname"] as const).find((field) => expose[field] !== undefined);
    const ports = [
      { at: "port", port: expose.port, protocol: protocol === "udp" ? "UDP" : "TCP" },
      ...(expose.ports ?? []).map((port, index) => ({ ...port, at: `ports.${index}` })),
    ];
    for (const { at, port, protocol } of ports) {
      const listener = listenerOf(key, { ...expose, port }, protocol);
      const other = claimName(taken, listener, key);
      if (other !== undefined) {
        const isSameName = !oneAddress && other !== key && named !== undefined;
        problems.push(
          problemAt(`${key}.${at}`, {
            value: port,
            rule: `${other} already has that port${isSameName ? ` at the same ${named}` : ""}`,
            fix: isSameName ? `set another port or ${named}` : "set another",
          }),
        );
      }
    }
  }
  return problems;
}
