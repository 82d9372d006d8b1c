/*
 * Progress of a command, in terms of the app. Work reports its tasks here from wherever it runs, as a process has only one terminal.
 * Without a display, as with --verbose, it logs each step instead.
 */

/** Work that takes a while: a rollout, a job, a build. */
export interface Task {
  /** @default the name */
  readonly id?: string;
  readonly name: string;
  /** `stopped`: the command ended before the task did. */
  readonly state: "running" | "done" | "failed" | "stopped";
  readonly text: string;
  /** Lines that a terminal shows below it. @default none */
  readonly details?: readonly string[] | undefined;
}

/** A task with the time for which it has run. */
export interface TimedTask extends Task {
  readonly seconds: number;
}

/** Shows tasks to the user. */
export interface Display {
  /** Whether it shows the details of tasks. */
  readonly isTerminal: boolean;
  /** Called several times a second with the running tasks. */
  show(tasks: readonly TimedTask[]): void;
  finish(task: TimedTask): void;
  close(): void;
}

const frameMilliseconds = 200;

let display: Display | undefined;
let isPaused = false;
const running = new Map<string, { readonly task: Task; readonly startedAt: number }>();

const secondsSince = (time: number): number => (performance.now() - time) / 1000;

function show(): void {
  display?.show(
    isPaused ? [] : [...running.values()].map(({ task, startedAt }) => ({ ...task, seconds: secondsSince(startedAt) })),
  );
}

/** Shows tasks on a display until the result is disposed. */
export function displayTasks(on: Display): Disposable {
  display = on;
  const timer = setInterval(show, frameMilliseconds).unref();
  return {
    [Symbol.dispose]: () => {
      clearInterval(timer);
      for (const { task } of [...running.values()]) reportTask({ ...task, state: "stopped", details: undefined });
      on.close();
      display = undefined;
    },
  };
}

/** Starts, updates or ends a task. One that ends without having run is not shown: what was ready before needs no line. */
export function reportTask(task: Task): void {
  const id = task.id ?? task.name;
  const startedAt = running.get(id)?.startedAt;
  if (display === undefined) return;
  if (task.state === "running") running.set(id, { task: { ...task, id }, startedAt: startedAt ?? performance.now() });
  else if (startedAt !== undefined) {
    running.delete(id);
    display.finish({ ...task, id, seconds: secondsSince(startedAt) });
  }
}

/** Ends a task that has turned out to change nothing, without a line. */
export const dropTask = (id: string): void => void running.delete(id);

export const isTaskRunning = (id: string): boolean => running.has(id);

/** Whether the output is about the app, and not about each object and step. */
export const isConcise = (): boolean => display !== undefined;

/** Whether the output is concise and redrawn. */
export const isTerminal = (): boolean => display?.isTerminal === true;

/** A log for lines that concise output omits. */
export function verboseOnly(log: (line: string) => void): (line: string) => void {
  return (line) => {
    if (!isConcise()) log(line);
  };
}

/** Hides the running tasks while another process writes to the terminal. */
export async function withoutTasks<Result>(work: () => Promise<Result>): Promise<Result> {
  isPaused = true;
  show();
  try {
    return await work();
  } finally {
    isPaused = false;
  }
}
