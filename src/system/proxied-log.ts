import { parseArgs } from "node:util";
import { attempt, present } from "../plan/util/index.ts";

const options = {
  namespace: { type: "string", short: "n" },
  container: { type: "string", short: "c" },
  tail: { type: "string" },
  since: { type: "string" },
  timestamps: { type: "boolean" },
  previous: { type: "boolean" },
} as const;

/**
 * The path that `kubectl logs` reads for the last lines of one container.
 *
 * @param args the arguments after `logs`
 * @returns undefined for any other form of the command
 */
export function logPath(args: readonly string[]): string | undefined {
  const parsed = attempt(() => parseArgs({ args: [...args], options, allowPositionals: true }));
  const pod = parsed?.positionals.join(" ") ?? "";
  const { namespace, container, tail = "", since, timestamps, previous } = parsed?.values ?? {};
  const isKnown = /^[a-z0-9.-]+$/.test(pod) && /^\d{1,4}$/.test(tail) && (since === undefined || /^\d+m$/.test(since));
  if (!isKnown || namespace === undefined || container === undefined) return undefined;
  const sinceSeconds = since && parseInt(since) * 60;
  const fields = Object.entries(present({ container, previous, sinceSeconds, tailLines: tail, timestamps }));
  const query = new URLSearchParams(fields.map(([name, value]): [string, string] => [name, String(value)]));
  return `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${pod}/log?${query.toString()}`;
}
