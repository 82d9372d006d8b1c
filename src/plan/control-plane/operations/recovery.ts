import { type HostFindings, recoveryCopies } from "../members/index.ts";
import type { StepContext } from "../layout/index.ts";

/** Where the data of a recovery come from. */
export type RecoverySource =
  | { readonly kind: "survivor"; readonly host: string; readonly revision: number | undefined }
  | {
      readonly kind: "snapshot";
      /** On the machine that runs the operation. */
      readonly file: string;
      /** For display: the file's name, and its time and revision if known. */
      readonly shown: string;
      /** Whether the file ends with a checksum, as written by `etcdctl snapshot save`. */
      readonly summed: boolean;
      /** A tar of the `kubernetes` directory that was backed up with the snapshot: CAs, encryption configuration. */
      readonly kept?: string | undefined;
      /** The cluster's version when the snapshot was taken, if known. */
      readonly kubernetesVersion?: string | undefined;
    };

/** The requested recovery, and the findings about the hosts. */
export interface Recovery {
  readonly context: StepContext;
  readonly findings: readonly HostFindings[];
  /** Its name, which is also the name of directories; a resumed recovery keeps its own. */
  readonly id: string;
  /** Undefined if the previous run has already restored the data on the host. */
  readonly source: RecoverySource | undefined;
}

/** Findings of the hosts that have members. */
export function membersOf(findings: readonly HostFindings[], members: readonly string[]): HostFindings[] {
  return findings.filter(({ host }) => members.includes(host));
}

/** The host whose data are restored: the one with the highest revision, or with a copy from the unfinished recovery. */
export function survivorOf(members: readonly HostFindings[], lead: HostFindings | undefined): HostFindings | undefined {
  const id = lead?.recovery?.id;
  const copied = members.find(({ copies }) => id !== undefined && copies.includes(id));
  if (copied !== undefined) return copied;
  return members
    .filter(({ data }) => data === "sound")
    .sort((a, b) => (b.revision ?? 0) - (a.revision ?? 0) || Number(b === lead) - Number(a === lead))[0];
}

/**
 * The highest revision that any host knows of. A resumed recovery keeps the value from its start: otherwise its own
 * restored data would count too, and members that are restored later would have other revisions than the earlier ones.
 */
export function seenRevision({ id, findings }: Pick<Recovery, "id" | "findings">): number {
  const started = findings.find(({ recovery }) => recovery?.id === id)?.recovery?.seen;
  return started ?? Math.max(0, ...findings.map(({ revision = 0, raised = 0 }) => Math.max(revision, raised)));
}

/**
 * The file that a recovery restores from, on the host that restores it. A snapshot has a name of its own: an operator
 * who continues with a survivor's data after a snapshot has failed would otherwise get the snapshot again.
 */
export function copyOf({ id, source }: Pick<Recovery, "id" | "source">): string {
  return `${recoveryCopies}/${id}${source?.kind === "snapshot" ? ".snapshot" : ""}.db`;
}
