import { type ContainerLimits, defaultLimits } from "../manifests/index.ts";
import { type ContainerRequests, parseQuantity } from "../objects/index.ts";
import { mapOf } from "../util/index.ts";

/** Requests and limits of a container without its own, by the LimitRange of its namespace. */
export function defaultRequests(limits?: ContainerLimits): ContainerRequests {
  return { cpuMillis: 50, memoryMiB: defaultLimits(limits).memoryMiB, ephemeralMiB: 0 };
}

/** Resource requests and limits of a container from a third-party spec. */
export function requestsOfContainer({ resources }: { readonly resources?: unknown }, limitsOf?: ContainerLimits) {
  const otherwise = defaultRequests(limitsOf);
  const { requests, limits } = mapOf(resources);
  const amountOf = (amounts: unknown, name: string) => parseQuantity(mapOf(amounts)[name]);
  const mebibytes = (bytes: number) => Math.ceil(bytes / 2 ** 20);
  const cpuLimit = amountOf(limits, "cpu");
  const cpu = amountOf(requests, "cpu") ?? cpuLimit;
  // The quota counts limits, and a container with only a request gets the default one.
  const memory =
    amountOf(limits, "memory") ?? Math.max(amountOf(requests, "memory") ?? 0, otherwise.memoryMiB * 2 ** 20);
  const needs: ContainerRequests = {
    cpuMillis: cpu === undefined ? otherwise.cpuMillis : Math.ceil(cpu * 1000),
    ...(cpuLimit !== undefined && { cpuLimitMillis: Math.ceil(cpuLimit * 1000) }),
    memoryMiB: mebibytes(memory),
    ephemeralMiB: mebibytes(amountOf(limits, "ephemeral-storage") ?? 0),
  };
  return needs;
}
