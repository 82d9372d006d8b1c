import { commandTimeoutSeconds } from "../../plan/services/index.ts";
import { isTypedMap, type Typed } from "../compose/compose-file.ts";
import { secondsOf } from "../compose/durations.ts";
import type { Service } from "../images/built-image.ts";
import { expanded } from "../images/dockerfile.ts";
import { withLocalhost } from "../network/own-names.ts";
import { plainRequest } from "./plain-request.ts";

/** Health checks of known databases, which verify less than the connection of quorum's default probes. */
const ownChecks =
  /pg_isready|mysqladmin\s+ping|mariadb-admin\s+ping|healthcheck\.sh|redis-cli|valkey-cli|rabbitmq-diagnostics|mongosh?\s/;

/** Clients of Kafka connect to the name that it advertises, which only resolves to ready pods. */
const byAdvertisedName = /\bkafka-(topics|broker-api-versions|metadata-quorum)\b/;

/** A check that is turned off would make a pod ready before it listens. */
const alwaysPasses = /^(sh -c )?((\/usr)?(\/bin\/)?true|exit 0)$/;

/** Maximum that a stack file accepts. */
const maxTimeoutSeconds = 300;

/** A pod that has failed one check gets no requests until the next. */
const maxPeriodSeconds = 60;
const defaultPeriodSeconds = 5;

export interface Health {
  readonly probes: string | { readonly command?: readonly string[]; readonly path?: string } | undefined;
  /** Port that the check connects to. */
  readonly port: number | undefined;
}

/**
 * Compose's `healthcheck`: a path if the kubelet can send the same request, else its command.
 *
 * @param known whether the default probes fit the image
 * @param isByName whether the server only answers requests for localhost and its own names
 * @param variables those of the container that are not secret
 */
export function healthOf(
  { keys, hosts }: Pick<Service, "keys" | "hosts">,
  known: boolean,
  isByName = false,
  variables: Readonly<Record<string, string>> = {},
): Health {
  const none: Health = { probes: undefined, port: undefined };
  const check = keys["healthcheck"];
  if (!isTypedMap(check)) return none;
  const written = commandOf(check["test"]);
  if (written === undefined) return none;
  const text = written.join(" ");
  if (alwaysPasses.test(text) || (known && ownChecks.test(text)) || byAdvertisedName.test(text)) return none;
  const command = withLocalhost(written, { hosts });
  const start = secondsOf(check["start_period"]);
  const timeout = Math.min(secondsOf(check["timeout"]), maxTimeoutSeconds);
  const startupSeconds = start > 300 ? { startupSeconds: start } : {};
  const isPlain =
    written[0] === "sh" &&
    !text.includes("'") &&
    [...text.matchAll(/\$\{?(\w+)/g)].every(([, name = ""]) => name in variables);
  const filled = isPlain
    ? withLocalhost(
        written.map((word) => expanded(word, variables)),
        { hosts },
      )
    : command;
  const request = isByName ? undefined : plainRequest(filled);
  if (request === undefined) {
    const patience = timeout > commandTimeoutSeconds ? { timeoutSeconds: timeout } : {};
    // Each check starts a process, which can take seconds.
    const interval = Math.min(secondsOf(check["interval"]), maxPeriodSeconds);
    const pause = interval > defaultPeriodSeconds ? { periodSeconds: interval } : {};
    return { probes: { command, ...pause, ...patience, ...startupSeconds }, port: undefined };
  }
  const { scheme, port, path } = request;
  const more = {
    ...(scheme === "https" && { scheme: "HTTPS" }),
    ...(timeout > 1 && { timeoutSeconds: timeout }),
    ...startupSeconds,
  };
  return { probes: Object.keys(more).length === 0 ? path : { path, ...more }, port };
}

/** A check's command, or else its HTTP path. */
export function probeTarget(probes: Health["probes"]): {
  readonly command?: readonly string[];
  readonly path?: string;
} {
  return typeof probes === "string" ? { path: probes } : (probes ?? {});
}

function commandOf(test: Typed | undefined): string[] | undefined {
  if (typeof test === "string") return test === "" ? undefined : ["sh", "-c", test];
  const words = Array.isArray(test) ? (test as Typed[]).filter((word) => typeof word === "string") : [];
  const [kind, ...rest] = words;
  if (kind === "CMD") return rest;
  return kind === "CMD-SHELL" ? ["sh", "-c", rest.join(" ")] : undefined;
}
