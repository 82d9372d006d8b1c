import { refusedExitCode } from "../../engine/inventory/data-guards.ts";
import { parseImage } from "../../plan/images/index.ts";
import { mapOf } from "../../plan/util/index.ts";
import { ExitError } from "../../system/errors.ts";
import type { Release, Sections } from "../records/release.ts";
import { hasCurrentData, type LaterRelease, servicesIn, writtenClaims } from "../records/keep-data.ts";

interface Claim {
  readonly name: string;
  readonly service: string;
  /** The last part of the repository of the service's image, by which a renamed service is recognized. */
  readonly program: string | undefined;
}

function claimsOf(sections: Sections): Claim[] {
  const services = servicesIn(sections);
  return writtenClaims(services).map(({ name, service }) => {
    const { image } = mapOf(services[service]);
    const program = typeof image === "string" ? (parseImage(image)?.repository ?? image).split("/").at(-1) : undefined;
    return { name, service, program };
  });
}

const without = (claims: readonly Claim[], others: readonly Claim[]): Claim[] =>
  claims.filter(({ name }) => !others.some((other) => other.name === name));

/**
 * A claim that another has replaced, as in the upgrade of a database, has the data of that day.
 *
 * @param restored the sections that a rollback to `target` would deploy
 * @param running the last deployed release and those after it
 * @throws ExitError if the rollback would give a service such a claim again
 */
export function refuseOlderClaims(target: Release, restored: Sections, running: readonly LaterRelease[]): void {
  for (const release of running) {
    const current = claimsOf(release.config);
    const added = without(current, claimsOf(target.config)).filter(({ service }) => hasCurrentData(release, service));
    for (const old of without(claimsOf(restored), current)) {
      const isRenamed = !Object.hasOwn(mapOf(release.config["quorum:services"]), old.service);
      const successor = added.find(
        ({ service, program }) =>
          service === old.service || (isRenamed && program !== undefined && program === old.program),
      );
      if (successor === undefined) continue;
      throw new ExitError(
        `release ${target.number} would return ${old.service} to the claim ${old.name}, without what was written to ${successor.name} since; nothing was changed. Revert only the app in the stack file and run up. To go back to the old data on purpose, revert the volume there too`,
        refusedExitCode,
      );
    }
  }
}
