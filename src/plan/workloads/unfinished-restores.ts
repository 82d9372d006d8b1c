import type { ChartObject } from "../objects/index.ts";
import { attempt, listOf, mapOf, mapValues, parseJson, valueAt } from "../util/index.ts";

/** Annotation of a workload that a restore or a fill has stopped: how many pods it had. */
export const replicasAnnotation = "quorum.dev/replicas-before-restore";
/** Annotation of such a workload with its `UnfinishedClaims` as JSON. */
export const unfinishedAnnotation = "quorum.dev/unfinished-claims";

/** For each claim that may be incomplete, the arguments of the command that finishes it. */
export type UnfinishedClaims = Readonly<Record<string, readonly string[]>>;

/**
 * The claims for which a restore or a fill keeps a workload stopped.
 *
 * @returns undefined if nothing keeps it stopped; no claim if an earlier release stopped it, which recorded none
 */
export function unfinishedClaims(workload: ChartObject): UnfinishedClaims | undefined {
  const annotations = mapOf(workload.metadata["annotations"]);
  // Earlier releases left the annotation on a workload that `up` started again.
  if (annotations[replicasAnnotation] === undefined || valueAt(workload, ["spec", "replicas"]) !== 0) return undefined;
  const claims = attempt(() => parseJson(String(annotations[unfinishedAnnotation]), unfinishedAnnotation));
  return mapValues(mapOf(claims), (args) => listOf(args).map(String));
}

/** Whether a claim may be incomplete. Earlier releases did not record which claim they restored. */
export const mayBeIncomplete = (claims: UnfinishedClaims | undefined, claim: string): boolean =>
  claims !== undefined && (Object.hasOwn(claims, claim) || Object.keys(claims).length === 0);

/**
 * Says why a workload is stopped, and how to continue; empty if no restore keeps it stopped.
 *
 * @param isRestored whether the Jobs of all its claims are known to have succeeded
 */
export function unfinishedRestoreLines(workload: ChartObject, isRestored = false): string[] {
  const claims = unfinishedClaims(workload);
  if (claims === undefined) return [];
  const { kind, metadata } = workload;
  const commands = new Set(Object.values(claims).map((args) => `npx quorum ${args.join(" ")}`));
  const title = `${kind.toLowerCase()} ${metadata.namespace ?? ""}/${metadata.name}`;
  if (isRestored)
    return [
      `${title} has its data back, but waits to be started`,
      ...[...commands].map((command) => `  to start it, run ${command}`),
    ];
  return [
    `${title} is stopped by an unfinished restore, so its volume may be incomplete`,
    ...(commands.size === 0 ? ["the same backup restore or fill again"] : [...commands]).map(
      (command) => `  to finish it, run ${command}`,
    ),
    "  to go back, or to fix its cause first: docs/runbooks/volume-backup.md#an-unfinished-restore",
  ];
}
