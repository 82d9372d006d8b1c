import { calledService } from "../calls/index.ts";
import { attempt } from "../util/index.ts";
import type { JobKeys, ServiceKeys, Slice } from "../../config/schema/slice.ts";

type CalledService = Slice<ServiceKeys, "route?" | "protocol?">;
type Match = NonNullable<CalledService["route"]>["matches"][number];

/** Conditions of a route's retries that include requests which the service has begun to process. */
const repeatingCauses = ["5xx", "gateway-error", "reset", "retriable-4xx"];

/**
 * Warnings for the settings of a service's route that end a job's call early, or repeat it.
 *
 * @param setsTimeout whether the stack file has `callTimeoutSeconds`
 */
export function callRouteWarnings(
  key: string,
  { call, callTimeoutSeconds }: Slice<JobKeys, "call?" | "callTimeoutSeconds">,
  services: Readonly<Record<string, CalledService>>,
  setsTimeout: boolean,
): string[] {
  const name = calledService(call ?? "");
  const { route, protocol } = services[name] ?? {};
  if (call === undefined || route === undefined) return [];
  const at = `quorum:services.${name}.route`;
  const path = call.slice(name.length).replace(/\?.*/, "");
  const index = route.matches.findIndex((match) => applies(match, path));
  const match = route.matches[index];
  const keyOf = (field: "timeoutMillis" | "retries") =>
    match?.[field] === undefined ? `${at}.${field}` : `${at}.matches.${index}.${field}`;
  const { timeoutMillis = route.timeoutMillis, retries = route.retries } = match ?? {};
  const isRetried = retries !== undefined && retries.attempts > 0;
  const idleSeconds = protocol === "tcp" ? route.connections?.idleSeconds : undefined;
  const limits = {
    [keyOf("timeoutMillis")]: timeoutMillis,
    [`${keyOf("retries")}.perTryMillis`]: isRetried ? retries.perTryMillis : undefined,
    [`${at}.connections.idleSeconds`]: idleSeconds && idleSeconds * 1000,
  };
  const own = `give ${path} its own in ${at}.matches`;
  return [
    ...Object.entries(limits).flatMap(([limit, millis = Infinity]) =>
      setsTimeout && millis < callTimeoutSeconds * 1000
        ? `${key}.callTimeoutSeconds is ${callTimeoutSeconds}, but ${limit} ends the request after ${millis / 1000} s; raise that${protocol === "tcp" ? "" : `, or ${own}`}`
        : [],
    ),
    ...(isRetried && retries.on?.some((cause) => repeatingCauses.includes(cause))
      ? [
          `${key}.call can be executed ${retries.attempts + 1} times for each attempt, as ${keyOf("retries")} repeats requests that have reached the service; ${own}, with attempts: 0`,
        ]
      : []),
    ...(route.mirror === undefined
      ? []
      : [
          `${key}.call is also executed by ${route.mirror.to}, as ${at}.mirror copies it; suspend the job, or remove the mirror`,
        ]),
  ];
}

/** A call has none of the headers that a match could select by. */
function applies({ headers, methods, path: wanted }: Match, path: string): boolean {
  if (Object.keys(headers).length > 0 || methods?.includes("GET") === false) return false;
  if (wanted?.regex !== undefined) return attempt(() => new RegExp(`^(?:${wanted.regex})$`).test(path)) === true;
  return wanted?.exact === undefined ? path.startsWith(wanted?.prefix ?? "") : path === wanted.exact;
}
