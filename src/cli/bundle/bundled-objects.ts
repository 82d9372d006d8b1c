import { describe, type DesiredObject, identityOf } from "../../engine/runtime/objects.ts";
import { hasUnknown } from "../../engine/runtime/registration.ts";
import { renderObjects, skippedLine } from "../../engine/session/render-program.ts";
import type { Session } from "../../engine/session/session.ts";
import { lookupNote, runToDeploy, someNames } from "../../engine/session/without-pulumi.ts";
import { isMapping, stringsIn } from "../../plan/util/index.ts";
import { printToStderr } from "../../system/output.ts";

/** The objects of a bundle. @throws if one of them would be installed without a value that only Pulumi has */
export async function bundledObjects(session: Pick<Session, "config" | "program" | "log">): Promise<DesiredObject[]> {
  const { result: objects, skipped, lookups } = await runToDeploy(session, (skip) => renderObjects(session, skip));
  if (skipped.length === 0) return objects;
  const written = Object.values(session.config.values).join();
  // Scripts have that word too, among others.
  const isOfLookup = ({ text }: { readonly text: string }): boolean =>
    lookups.length > 0 && text.includes("undefined") && !/\s/.test(text) && !written.includes(text);
  // The unknown values of a Secret are filled in at the installation.
  const incomplete = objects
    .filter(({ object }) => (object.kind !== "Secret" && lacksValue(object)) || stringsIn(object).some(isOfLookup))
    .map(({ object }) => describe(identityOf(object)));
  if (incomplete.length > 0)
    throw new Error(
      `${someNames(incomplete)} would lack a value that only Pulumi can get from ${someNames(skipped)}; write that value into the stack file instead, or deploy with pulumi up or npx quorum up`,
    );
  printToStderr(skippedLine(skipped));
  if (lookups.length > 0) printToStderr(`warning: ${lookupNote(lookups)}`);
  return objects;
}

/** Annotations do not count, as those of pods have the checksums of their Secrets. */
const lacksValue = (value: unknown): boolean =>
  isMapping(value)
    ? Object.entries(value).some(([key, item]) => key !== "annotations" && lacksValue(item))
    : hasUnknown(value);
