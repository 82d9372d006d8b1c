import { knownImages } from "../../config/read-known-images.ts";
import { ExitError } from "../../system/errors.ts";
import { count, formatProblem, list, type Problem } from "../../plan/util/index.ts";
import {
  type DataChange,
  dataChanges,
  type DataRules,
  replacedWorkloads,
  unfinishedRestoreLines,
  usedClaims,
} from "../../plan/workloads/index.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { specOf } from "../kubernetes/live-fields.ts";
import { describe, type DesiredObject, identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import type { Target } from "../targets.ts";
import { keepClaims } from "./keep-claims.ts";
import { resizeProblems } from "./resized-claims.ts";

/** Exit code if a change is refused, as for a violated policy. */
export const refusedExitCode = 3;

interface GuardedChange {
  /** The stack's workloads and claims in the cluster. */
  readonly before: readonly KubeObject[];
  /** All objects of the program. */
  readonly desired: readonly DesiredObject[];
  /** The objects that are applied, with `--target`; none for the whole stack. */
  readonly targets: readonly Target[];
  /** `--allow-empty-volumes`. */
  readonly allowsEmpty: boolean;
  readonly rules: DataRules | undefined;
}

/** Claims that go from one workload to another. */
interface ClaimTransfer {
  /** The workloads that had them, for `stopReplaced`. */
  readonly replaced: readonly KubeObject[];
  /** Those that a StatefulSet created, and that so lack the stack's labels. */
  readonly adopted: readonly DesiredObject[];
}

/**
 * Checks that every workload still has its data afterwards. Changes nothing.
 *
 * @throws ExitError with each change and its way out
 */
export async function guardData(kubectl: Kubectl, change: GuardedChange): Promise<ClaimTransfer> {
  const { before, desired, targets, allowsEmpty, rules } = change;
  const isTarget = (workload: KubeObject) => {
    const identity = identityOf(workload);
    const urn = desired.find(({ key }) => key === keyOf(identity))?.urn;
    return targets.some(({ names }) => names(identity, urn));
  };
  // With `--target`, the user can fix the cause of a failed restore without starting its service.
  refuseUnfinishedRestores(targets.length === 0 ? before : before.filter(isTarget));
  const after = desired.map(({ object }) => object);
  const services = desired.flatMap(({ urn, object }) =>
    urn.includes("quorum:workload:Workload$kubernetes:apps/") ? [object.metadata.name] : [],
  );
  const comparison = { before, after, services, known: knownImages(), rules };
  // Most runs change no volume, and then read no claim.
  const changes =
    dataChanges(comparison).length === 0
      ? []
      : dataChanges({ ...comparison, bound: await boundClaims(kubectl, usedClaims([...before, ...after])) });
  refuseChanges([...refusedOf(changes, allowsEmpty), ...(await resizeProblems(kubectl, before, after, services))]);
  const replaced = replacedWorkloads(before, after);
  if (targets.length > 0 && replaced.length > 0)
    throw new Error(
      `another workload gets the volume of ${list(replaced.map(identityOf).map(describe))}, which must stop first; run up without --target`,
    );
  const inherited = new Set(usedClaims(replaced.filter(({ kind }) => kind === "StatefulSet")));
  const isInherited = (object: KubeObject) => object.kind === "PersistentVolumeClaim" && inherited.has(claimId(object));
  return { replaced, adopted: desired.filter(({ object }) => isInherited(object)) };
}

/** @throws ExitError if an unfinished restore keeps one of these workloads stopped */
export function refuseUnfinishedRestores(workloads: readonly KubeObject[]): void {
  const lines = workloads.flatMap((workload) => unfinishedRestoreLines(workload));
  if (lines.length > 0) throw new ExitError(`no object was changed: ${lines.join("\n")}`, refusedExitCode);
}

/** @throws ExitError if there are any */
export function refuseChanges(problems: readonly (Problem & Pick<DataChange, "isPassword">)[]): void {
  if (problems.length === 0) return;
  const lines = problems.map((problem) => `  ${formatProblem(problem)}`);
  const subjects = new Set(problems.map(({ isPassword }) => (isPassword === true ? "passwords" : "volumes")));
  const head = `${count(lines.length, "change")} of ${list([...subjects])} ${lines.length === 1 ? "is" : "are"} refused; no object was changed`;
  throw new ExitError(`${head}:\n${lines.join("\n")}`, refusedExitCode);
}

/** @param allowsEmpty `--allow-empty-volumes`, which allows every loss */
export const refusedOf = (changes: readonly DataChange[], allowsEmpty: boolean): DataChange[] =>
  changes.filter(({ loss, isAllowed = false }) => loss === undefined || !(isAllowed || allowsEmpty));

async function boundClaims(kubectl: Kubectl, ids: readonly string[]): Promise<Set<string>> {
  const identities = ids.map((id) => {
    const [namespace, name = ""] = id.split("/");
    return { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name };
  });
  const bound = (await kubectl.get(identities)).filter((claim) => (specOf(claim).volumeName ?? "") !== "");
  return new Set(bound.map(claimId));
}

const claimId = ({ metadata }: KubeObject): string => `${metadata.namespace ?? ""}/${metadata.name}`;

/** Deletes workloads whose claims others get, and waits until their pods have ended. Their claims stay. */
export async function stopReplaced(
  workloads: readonly KubeObject[],
  { kubectl, timeoutSeconds, log }: { kubectl: Kubectl; timeoutSeconds: number; log: (line: string) => void },
): Promise<void> {
  if (workloads.length === 0) return;
  const identities = workloads.map(identityOf);
  log(`stopping ${list(identities.map(describe))} first: another workload gets its volume`);
  const entries = identities.map((identity) => ({ ...identity, wave: 0 }));
  await keepClaims(entries, { kubectl, timeoutSeconds, log: () => undefined });
  await kubectl.remove(identities, timeoutSeconds);
}
