import { type Problem, problemAt } from "../util/index.ts";
import type { ClaimMount, ClaimUser } from "./claim-users.ts";

export const consentKey = "quorum:allowEmptyVolumes";

/** The value of `quorum:allowEmptyVolumes`: for each `Loss` that the stack file allows, its `to` by its `from`. */
export type Consent = Readonly<Record<string, string>>;

/** Data that a workload would no longer have. Consent names both ends, so that it cannot allow a later, different loss. */
export interface Loss {
  /** The claim that has the data, or the workload if they are in its container. */
  readonly from: string;
  /** What the workload gets instead: a claim, a directory, or `none`. */
  readonly to: string;
}

/** The line of the stack file that allows a loss. */
export const consentLine = ({ from, to }: Loss): string =>
  `${consentKey}: { ${from}: ${/^[\w./*-]+$/.test(to) ? to : JSON.stringify(to)} }`;

/** A mount's claim as `namespace/name`. Those of a StatefulSet have one name for any number of pods, such as `apps/data-db-*`. */
export function claimNameOf({ workload: { metadata } }: ClaimUser, { isTemplate, volume, claims }: ClaimMount): string {
  return `${metadata.namespace ?? ""}/${isTemplate ? `${volume}-${metadata.name}-*` : claims.join()}`;
}

/** The name for data that are on no claim, such as `apps/deployment/db`. */
export const workloadNameOf = ({ workload: { kind, metadata } }: Pick<ClaimUser, "workload">): string =>
  `${metadata.namespace ?? ""}/${kind.toLowerCase()}/${metadata.name}`;

/** Everything that has data of these containers, by the names of `Loss.from`. */
export const holdersOf = (users: readonly ClaimUser[]): string[] =>
  users.flatMap((user) => [
    ...user.mounts.map((mount) => claimNameOf(user, mount)),
    ...(user.data !== undefined && user.data.mount === undefined ? [workloadNameOf(user)] : []),
  ]);

/**
 * Consent for a claim that comes into use again, whose new data it would give up as well.
 * Consent for another directory is exempt, as its claim stays in use.
 */
export function outdatedConsent(consent: Consent, before: readonly string[], after: readonly string[]): Problem[] {
  return Object.entries(consent)
    .filter(([from, to]) => !to.startsWith("/") && !to.startsWith(`${from}/`))
    .filter(([from]) => after.includes(from) && !before.includes(from))
    .map(([from]) =>
      problemAt(`${consentKey}.${from}`, {
        rule: `gives up the data of ${from}, which this change starts to use`,
        fix: "remove the entry, so that it cannot allow the loss of the new data",
      }),
    );
}
