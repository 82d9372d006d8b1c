import { list } from "../../plan/util/index.ts";
import { appChanges, secretChanges } from "./release-changes.ts";
import { hasServed, type Release } from "../records/release.ts";

export interface RollbackRequest {
  readonly stack: string;
  /** @default the deployed release before the one that runs */
  readonly number?: number | undefined;
  /** Whether the cluster runs images that the latest release does not have. */
  readonly hasUnrecorded: boolean;
}

/**
 * The release that a rollback restores. A second rollback goes further back, and not to the release that the first one has undone.
 *
 * @param releases the latest first
 * @throws if there is none
 */
export function chooseRelease(
  releases: readonly Release[],
  { stack, number, hasUnrecorded }: RollbackRequest,
): Release {
  const [latest] = releases;
  if (latest === undefined)
    throw new Error(`stack ${stack} has no release yet; each npx quorum up that changes it records one`);
  const deployed = releases.filter(({ result }) => result === "deployed");
  const numbers = list(
    deployed.map((release) => String(release.number)),
    "or",
  );
  const fix =
    deployed.length === 0
      ? "fix the stack, and run up"
      : `name one: npx quorum rollback NUMBER --stack ${stack}, with ${numbers}`;
  const numbered = (wanted: number | undefined) => releases.find((release) => release.number === wanted);
  if (number !== undefined) {
    const named = numbered(number);
    if (named?.result === "deployed") return named;
    throw new Error(
      `${named === undefined ? `stack ${stack} has no release ${number}` : `release ${number} was not deployed (${named.result})`}; ${fix}`,
    );
  }
  if (latest.result !== "deployed" || hasUnrecorded) {
    const retried = latest.result === "deployed" ? undefined : numbered(latest.rollbackTo);
    const last = retried ?? numbered(releases.find(hasServed)?.serving?.number) ?? deployed[0];
    if (last === undefined) throw new Error(`no release of stack ${stack} was deployed; ${fix}`);
    return last;
  }
  const originOf = (release: Release): number => {
    const restored = numbered(release.rollbackTo);
    return restored === undefined ? (release.rollbackTo ?? release.number) : originOf(restored);
  };
  const running = originOf(latest);
  const before = deployed.find((release) => release.number < running);
  if (before === undefined)
    throw new Error(`stack ${stack} has no deployed release before ${running}; change the stack, and run up`);
  if (appChanges(latest, before).length === 0) {
    // A user who has just changed a secret wants its old value back, and not older code.
    const secrets = secretChanges(before, latest);
    const advice =
      secrets.length === 0
        ? fix
        : `to undo the change of ${list(secrets)}, run npx quorum secret set --stack ${stack}; for an earlier release, ${fix}`;
    throw new Error(
      `release ${before.number} has the same images, services and jobs as ${running}, and a rollback restores nothing else; ${advice}`,
    );
  }
  return before;
}
