import { isMapping, type Problem, problemAt } from "../plan/util/index.ts";

/** Why a key of a service cannot differ between its versions. */
const reasons: readonly (readonly [reason: string, keys: readonly string[]])[] = [
  [
    "all versions have the same Service with one port",
    [
      "port",
      "ports",
      "protocol",
      "expose",
      "servicePort",
      "headless",
      "affinitySeconds",
      "ingress",
      "exposedTo",
      "calledFrom",
    ],
  ],
  ["the pods of all versions are scraped in the same way", ["scrape", "type"]],
  [
    "NetworkPolicies and the mesh treat the pods of all versions as one",
    ["calls", "outbound", "access", "serviceAccount", "mesh", "traces", "podSecurity", "priority"],
  ],
  ["they are versions of one application", ["role", "kind", "podManagement", "like", "tmp"]],
  ["they share its secrets", ["secrets"]],
  ["it distributes the requests between them", ["route", "canary", "versions"]],
  ["rollouts apply to the whole service", ["strategy", "progressSeconds", "rollback"]],
];

/**
 * Removes the keys that a service's versions cannot override, and reports the reason for each.
 *
 * @param key such as `quorum:services.web`
 */
export function withoutCommonKeys(
  key: string,
  value: unknown,
): { readonly value: unknown; readonly problems: readonly Problem[] } {
  if (!isMapping(value) || !isMapping(value["versions"])) return { value, problems: [] };
  const problems: Problem[] = [];
  const versions = Object.entries(value["versions"]).map(([version, own]) => {
    if (!isMapping(own)) return [version, own] as const;
    const kept = Object.entries(own).filter(([name, given]) => {
      const reason = reasonOf(name, given);
      if (reason !== undefined)
        problems.push(
          problemAt(`${key}.versions.${version}.${name}`, {
            rule: `is the same for all versions, as ${reason}`,
            fix: `set ${key}.${name}`,
          }),
        );
      return reason === undefined;
    });
    return [version, Object.fromEntries(kept)] as const;
  });
  return { value: { ...value, versions: Object.fromEntries(versions) }, problems };
}

function reasonOf(name: string, given: unknown): string | undefined {
  const isClaim = (volume: unknown) => isMapping(volume) && volume["storageGiB"] !== undefined;
  if (name === "volumes" && isMapping(given) && Object.values(given).some(isClaim))
    return "a claim with storageGiB can only be used by one pod";
  return reasons.find(([, keys]) => keys.includes(name))?.[0];
}
