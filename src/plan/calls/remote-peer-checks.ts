import { isAppNamespaceRole } from "./app-namespaces.ts";
import { oneProblem, type Problem, problemAt } from "../util/index.ts";
import { type Call, remotePeerOf, isLimited } from "./calls.ts";
import { type NamespaceRole, roleOfNamespace } from "./peers.ts";

/**
 * Problems in a call to another namespace.
 *
 * @returns undefined for a call within the stack's namespaces
 */
export function remotePeerProblems(
  key: string,
  call: Call,
  namespaces: Readonly<Partial<Record<NamespaceRole, string>>>,
): Problem[] | undefined {
  const other = remotePeerOf(call);
  if (other === undefined) return typeof call === "string" ? undefined : strayProblems(key, call);
  const { namespace, service } = other;
  const namespaceRole = roleOfNamespace(namespace, namespaces);
  const at = typeof call === "string" ? key : `${key}.namespace`;
  const actual = typeof call === "string" ? call : namespace;
  if (namespaceRole !== undefined && isAppNamespaceRole(namespaceRole))
    return oneProblem(at, {
      value: `"${actual}"`,
      rule: `${namespace} is the namespace of the services`,
      fix: `write ${service ?? "the service's name"}`,
    });
  if (namespaceRole !== undefined) {
    const details = {
      value: `"${actual}"`,
      rule: `that is quorum:namespaces.${namespaceRole}, which allows only clients that the stack declares`,
      fix: "remove it",
    };
    return [problemAt(at, details)];
  }
  if (!isLimited(call)) return [];
  return [
    problemAt(key, {
      rule: `restricts requests in ${namespace}, but only that namespace can`,
      fix: "remove methods and paths",
    }),
  ];
}

/** @returns undefined if there are no problems */
function strayProblems(key: string, call: Exclude<Call, string>): Problem[] | undefined {
  const { service, labels, port } = call;
  if (service === undefined)
    return [
      problemAt(`${key}.service`, { rule: "is missing, so the call has no target", fix: "set it, or namespace" }),
    ];
  const stray = Object.entries({ labels, port }).find(([, value]) => value !== undefined);
  if (stray === undefined) return undefined;
  return [
    problemAt(`${key}.${stray[0]}`, { value: "set", rule: "only has an effect with namespace", fix: "remove it" }),
  ];
}
