import { maskSecrets } from "../../system/secret-values.ts";
import { type Diagnosis, linesOf } from "../diagnosis/diagnose.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** What is known of a rollout that has failed. */
export interface RolloutFailure {
  /** The objects that have failed, as they were when the wait ended. */
  readonly objects: readonly KubeObject[];
  /** Such as `web does not become ready`. */
  readonly heading?: string | undefined;
  readonly causes: readonly (string | Diagnosis)[];
  /** What the automatic rollback has done. @default nothing */
  readonly undone?: readonly string[];
  /** What to do about the cause, such as `fix the cause and run up again`. */
  readonly advice?: string | undefined;
  /** A way on that needs no fix, such as the repetition of a job. */
  readonly shortcut?: string | undefined;
  /** The jobs whose log is on the screen already. @default none */
  readonly shownLogs?: ReadonlySet<string>;
}

/** Admission control also repeats values when it rejects a workload's pods. */
export function causeLines({ causes, shownLogs }: RolloutFailure): string[] {
  const linesOfCause = ({ name, causes: own }: Diagnosis): string[] =>
    own.flatMap((cause) =>
      shownLogs?.has(name) === true && cause.endsWithLog === true
        ? linesOf(name, { ...cause, text: `${cause.text}; its log is above`, quoted: [] })
        : linesOf(name, cause),
    );
  return causes.flatMap((cause) => (typeof cause === "string" ? cause : linesOfCause(cause))).map(maskSecrets);
}

/** The failure and its rollback, without any advice. */
export function factLines(failure: RolloutFailure): string[] {
  const { heading, undone = [] } = failure;
  return [...(heading === undefined ? [] : [`${heading}:`]), ...causeLines(failure), ...undone.map(maskSecrets)];
}

/** Objects that do not become ready. A deployment ends with its own arrangement of the facts, and other commands print the message. */
export class NotReadyError extends Error {
  override readonly name = "NotReadyError";
  readonly failure: RolloutFailure;

  constructor(failure: RolloutFailure) {
    const { heading, advice, shortcut } = failure;
    const lines = factLines({ ...failure, heading: heading && advice ? `${heading}; ${advice}` : heading });
    super([...lines, ...(shortcut === undefined ? [] : [shortcut])].join("\n"));
    this.failure = failure;
  }
}
