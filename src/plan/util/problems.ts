/** What is wrong with a key, in the order of its message: `is VALUE, but RULE; FIX`. */
export interface ProblemDetails {
  /** The value as the message shows it; null if the key is missing. It is replaced if it may be secret, so `rule` must not repeat it. */
  readonly value?: string | number | boolean | null | undefined;
  /** What is allowed. Without a value, the whole statement, such as `is not a known key`. */
  readonly rule: string;
  readonly fix?: string | undefined;
}

/** The details of a problem, or only its rule. */
export type Explanation = ProblemDetails | string;

/** A problem in an input. `problemAt` creates it; only programs for earlier releases pass one without a rule. */
export interface Problem extends Partial<ProblemDetails> {
  /** The user's key, such as `quorum:services.metricsdemo.replicas`. */
  readonly key: string;
  /** The message after the key, for display only. */
  readonly text: string;
  /** File and line of the key, such as `Pulumi.dev.yaml:12`, where they are known. */
  readonly place?: string;
}

export function problemAt(key: string, explanation: Explanation): Problem {
  const details = typeof explanation === "string" ? { rule: explanation } : explanation;
  const { value, rule, fix } = details;
  const statement = value === undefined ? rule : `is ${value ?? "missing"}, but ${rule}`;
  return { ...details, key, text: fix === undefined ? statement : `${statement}; ${fix}` };
}

/** Reports every problem of one input together, one line each. */
export class InputError extends Error {
  /** The input that has the problems. */
  readonly subject: string;
  readonly problems: readonly Problem[];

  constructor(subject: string, problems: readonly Problem[]) {
    const lines = problems.map((problem) => `  ${formatProblem(problem)}`);
    super(`${subject} has ${count(problems.length, "problem")}:\n${lines.join("\n")}`);
    this.name = "InputError";
    this.subject = subject;
    this.problems = problems;
  }
}

/** The result of a check that has found one problem. */
export function oneProblem(key: string, explanation: Explanation): Problem[] {
  return [problemAt(key, explanation)];
}

/** The problems below a key, from rows of field and explanation; false rows are skipped. */
export function problemsBelow(
  key: string,
  rows: readonly (readonly [field: string, explanation: Explanation] | false | undefined)[],
): Problem[] {
  return rows.flatMap((row) => (!row ? [] : [problemAt(`${key}.${row[0]}`, row[1])]));
}

export function formatProblem(problem: Problem): string {
  const { key, text, place } = problem;
  return `${place === undefined ? "" : `${place}: `}${key} ${text}`;
}

/** @throws InputError when there is any problem */
export function refuse(subject: string, problems: readonly Problem[]): void {
  if (problems.length > 0) throw new InputError(subject, problems);
}

/** The known name that was probably meant, or undefined if none is similar. */
export function didYouMean(name: string, known: readonly string[]): string | undefined {
  const limit = Math.max(1, Math.floor(name.length / 3));
  const typed = name.toLowerCase();
  const ranked = known
    .map((candidate) => ({
      candidate,
      distance: editDistance(typed, candidate.toLowerCase()),
      begins: candidate.toLowerCase().startsWith(typed) ? 0 : 1,
    }))
    .filter(({ distance }) => distance <= limit)
    .sort((a, b) => a.begins - b.begins || a.distance - b.distance || a.candidate.localeCompare(b.candidate));
  return ranked[0]?.candidate;
}

/** The fix for an unknown name: the known one that was probably meant, if any is similar. */
export function suggestion(name: string, known: readonly string[], otherwise: string): string {
  const near = didYouMean(name, known);
  return near === undefined ? otherwise : `did you mean ${near}?`;
}

/** "1 object", "2 objects". */
export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

/** "a", "a and b", "a, b and c". */
export function list(items: readonly string[], conjunction = "and"): string {
  if (items.length < 2) return items.join("");
  return `${items.slice(0, -1).join(", ")} ${conjunction} ${items.at(-1) ?? ""}`;
}

/** Number of insertions, deletions, substitutions and swaps of adjacent letters. */
function editDistance(a: string, b: string): number {
  let before: readonly number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitution = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwapped = i > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swap = isSwapped ? (before[j - 2] ?? 0) + 1 : Infinity;
      next.push(Math.min(substitution, swap, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    [before, row] = [row, next];
  }
  return row[b.length] ?? 0;
}
