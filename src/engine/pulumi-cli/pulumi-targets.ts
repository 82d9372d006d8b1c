import { type DesiredObject, identityOf } from "../runtime/objects.ts";
import { isUrn, refuseUnmatched, type Target } from "../targets.ts";

/**
 * Converts `--target` for the Pulumi CLI, which only accepts URNs. The CLI reports missing dependencies of a target.
 *
 * @throws naming a target that matches no object of the program; URNs are passed to the CLI unchanged
 */
export function targetFlags(targets: readonly Target[], objects: readonly DesiredObject[]): string[] {
  const [given, named] = [targets.filter(({ text }) => isUrn(text)), targets.filter(({ text }) => !isUrn(text))];
  const urns = new Set(given.map(({ text }) => text));
  const known = objects.map(({ object, urn }) => ({ object: identityOf(object), urn }));
  refuseUnmatched(named, known);
  for (const { object, urn } of known) if (named.some(({ names }) => names(object, urn))) urns.add(urn);
  return [...urns].flatMap((urn) => ["--target", urn]);
}
