import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";
import { type Problem, problemAt } from "../util/index.ts";
import type { ProbeArgs } from "./probes.ts";

/** The protocol of a service, and settings that require HTTP. */
export interface ProtocolSettings extends Slice<ServiceKeys, "protocol?" | "ingress?.{}"> {
  /** @default true if it serves HTTP */
  readonly scrape?: boolean | undefined;
  readonly probes?: ProbeArgs | false | undefined;
}

/** Settings that send HTTP requests to a service without HTTP; a gRPC server may support both. */
export function protocolProblems(key: string, { protocol, scrape, probes, ingress }: ProtocolSettings): Problem[] {
  if (protocol !== "tcp" && protocol !== "udp") return [];
  const protocols = `${key}.protocol is "${protocol}"`;
  const problems: Problem[] = (["path", "readinessPath", "livenessPath"] as const).flatMap((field) => {
    const path = probes === false ? undefined : probes?.[field];
    if (path === undefined) return [];
    const details = {
      value: `"${path}"`,
      rule: `${protocols}, and only HTTP services support a path for probes`,
      fix: "remove it",
    };
    return [problemAt(`${key}.probes.${field}`, details)];
  });
  if (scrape === true) {
    problems.push(
      problemAt(`${key}.scrape`, {
        value: "true",
        rule: `${protocols}, and Prometheus scrapes with HTTP`,
        fix: "remove it",
      }),
    );
  }
  if (ingress !== undefined) {
    problems.push(
      problemAt(`${key}.ingress`, {
        value: "set",
        rule: `${protocols}, and an ingress controller forwards requests with HTTP`,
        fix: "use expose, or set protocol to that of the service",
      }),
    );
  }
  return problems;
}
