import type { Config } from "../../config/parse.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import { onlyConnects, probesOf, rolloutSeconds, trialSeconds, visitorPort } from "../../plan/services/index.ts";
import type { StackArguments } from "./run.ts";

/** `--timeout`; by default long enough for each service's `probes.startupSeconds`, and for the trial of each of its pods. */
export function deployTimeoutSeconds(
  { timeoutSeconds, hasTimeout }: Pick<StackArguments, "timeoutSeconds" | "hasTimeout">,
  { services, edition }: Pick<Config, "services" | "edition">,
): number {
  if (hasTimeout === true) return timeoutSeconds;
  const needs = Object.entries(services).map(([name, service]) => {
    const isVisited = defaultsOf(edition).keepsServing && visitorPort(service) !== undefined;
    const trial = isVisited && onlyConnects(probesOf(service, [service], name)) ? trialSeconds(service) : 0;
    return Math.max(timeoutSeconds, rolloutSeconds(service)) + trial;
  });
  return Math.max(timeoutSeconds, ...needs);
}
