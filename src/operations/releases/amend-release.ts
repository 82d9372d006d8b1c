import { notWorking, getsSecretLater } from "../../engine/rollout/undo-run.ts";
import type { RolloutRecord } from "../../engine/session/release-history.ts";
import type { Release } from "../records/release.ts";

/* A new secret makes no release of an app that is a mix of releases. Its result goes to the latest one, which stays failed or unfinished. */

/** That release while pods are replaced: until the result is known, none is said to serve. */
export const duringAmendment = (release: Release, record: RolloutRecord | undefined): Release => ({
  ...release,
  serving: undefined,
  // Without the key, any workload may be unproven.
  unproven: release.unproven && record?.unproven,
  downBefore: [...new Set([...(release.downBefore ?? []), ...(record?.downBefore ?? [])])],
});

/**
 * That release afterwards.
 *
 * @param change undefined if the pods have failed
 */
export function afterAmendment(
  release: Release,
  record: RolloutRecord | undefined,
  change: { readonly secrets: Release["secrets"]; readonly members: readonly string[] } | undefined,
): Release {
  const { serving } = release;
  const during = duringAmendment(release, record);
  if (change === undefined) {
    const more = record?.returned?.exceptions;
    return { ...during, serving: serving && more && { ...serving, exceptions: [...serving.exceptions, ...more] } };
  }
  const down = [...(record?.stillDown?.values() ?? [])].map(({ metadata }) => metadata.name);
  const mended = change.members
    .filter((name) => !down.includes(name))
    .flatMap((name) => [notWorking(name), getsSecretLater(name)]);
  return {
    ...during,
    secrets: { ...release.secrets, ...change.secrets },
    serving: serving && { ...serving, exceptions: serving.exceptions.filter((line) => !mended.includes(line)) },
  };
}
