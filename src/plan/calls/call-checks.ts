import { list, oneProblem, type Problem, problemAt, suggestion } from "../util/index.ts";
import { type Call, calleeOf } from "./calls.ts";
import { remotePeerProblems } from "./remote-peer-checks.ts";
import type { NamespaceRole } from "./peers.ts";

/** Valid callee names. */
interface Callable {
  /** Names in quorum:services. */
  readonly declared: readonly string[];
  /** Names in quorum:mesh.external. */
  readonly external: readonly string[];
  readonly namespaces?: Readonly<Partial<Record<NamespaceRole, string>>> | undefined;
  /** Whether there are manifests or charts whose Services are not known yet. */
  readonly unread: boolean;
}

/** Problems in the calls that a service, a job, a manifest or a chart declares. */
export function callProblems(
  key: string,
  calls: readonly Call[],
  { declared, external, namespaces = {}, unread }: Callable,
): Problem[] {
  const callees = calls.map(calleeOf);
  return calls.flatMap((call, index): Problem[] => {
    const callee = calleeOf(call);
    const at = `${key}.calls.${index}${typeof call === "string" ? "" : ".service"}`;
    if (callees.indexOf(callee) < index)
      return [problemAt(at, { value: `"${callee}"`, rule: "it is already listed", fix: "remove it" })];
    const remoteProblems = remotePeerProblems(`${key}.calls.${index}`, call, namespaces);
    if (remoteProblems !== undefined) return remoteProblems;
    if (external.includes(callee) && typeof call !== "string" && !declared.includes(callee))
      return oneProblem(at, {
        value: `"${callee}", which is in quorum:mesh.external`,
        rule: "requests to external hosts cannot be restricted",
        fix: "write only its name",
      });
    const known = unread || [...declared, ...external].includes(callee);
    return known ? [] : [undeclared(at, callee, callee, { declared, external })];
  });
}

/**
 * A call with an unknown callee.
 *
 * @param actual the value of the key
 * @param known valid names; `added` are Services of manifests and charts
 */
export function undeclared(
  key: string,
  actual: string,
  callee: string,
  known: {
    readonly declared: readonly string[];
    readonly external?: readonly string[];
    readonly added?: readonly string[];
  },
): Problem {
  const { declared, external = [], added = [] } = known;
  const fix = suggestion(
    callee,
    [...declared, ...external, ...added],
    `declare it in quorum:services, write ${callee}.NAMESPACE for one in another namespace, or use outbound for what is outside the cluster`,
  );
  const locations = [
    "quorum:services",
    ...(external.length > 0 ? ["quorum:mesh.external"] : []),
    ...(added.length > 0 ? ["the Services of quorum:manifests and quorum:charts"] : []),
  ];
  return problemAt(key, { value: `"${actual}"`, rule: `${callee} must be one of ${list(locations, "or")}`, fix });
}
