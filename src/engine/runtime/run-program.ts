import { createRequire } from "node:module";
import { runtime } from "@pulumi/pulumi";
import { withRunner } from "../../config/runner.ts";
import type { PulumiConfig } from "../stack-file/read-stack.ts";
import { loadProgram } from "./load-program.ts";
import type { DirectMonitor } from "./monitor.ts";
import { captureProgramOutput } from "./program-log.ts";

export interface ProgramRun {
  /** Path of the program's entry point, or the program itself. */
  readonly program: string | (() => Promise<unknown>);
  readonly config: PulumiConfig;
  readonly monitor: DirectMonitor;
  readonly preview: boolean;
  /** Receives the program's output. @default discarded */
  readonly log?: (line: string) => void;
}

/**
 * Runs a Pulumi program in this process with quorum's resource monitor, and waits for all pending operations.
 *
 * @throws the program's first error, whether thrown, rejected, or from the creation of a resource
 */
export async function runProgram(run: ProgramRun): Promise<void> {
  const { project, stack, values, secretKeys } = run.config;
  runtime.setMockOptions(run.monitor, project, stack, run.preview, "organization");
  runtime.setAllConfig(withRunner("direct", { ...values }), [...secretKeys]);
  const stray = strayRejections();
  const endCapture = captureProgramOutput((line) => (isAbandoned() ? undefined : run.log?.(line)));
  const program = async () => {
    const { program: main } = run;
    const load = typeof main === "string" ? () => loadProgram(main) : main;
    await runtime.runInPulumiStack(load as () => Promise<Record<string, unknown>>);
    await runtime.disconnect();
    // Node reports unhandled rejections only once nothing else is left to do in this turn.
    await new Promise((resolve) => setImmediate(resolve));
  };
  // The SDK captures a stack trace for every promise, which costs a quarter of a large program's time.
  // For each resource's source position it lifts the limit and parses the trace, which only the Pulumi CLI shows.
  const { stackTraceLimit, prepareStackTrace } = Error as { stackTraceLimit: number; prepareStackTrace?: unknown };
  if (process.env["QUORUM_DEBUG"] !== "1") Object.assign(Error, { stackTraceLimit: 0, prepareStackTrace: String });
  try {
    await Promise.race([program(), run.monitor.failure, stray.first]);
  } catch (error) {
    await run.monitor.settle();
    stray.stopLater();
    throw error;
  } finally {
    endCapture();
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  }
  stray.stop();
}

/** The SDK declares no types for its state, which includes the monitor. */
const { getStore, withLocalStorage } = createRequire(import.meta.url)("@pulumi/pulumi/runtime/state") as {
  readonly getStore: () => object;
  readonly withLocalStorage: <Result>(work: () => Result) => Result;
};
const abandoned = new WeakSet<object>();
const isAbandoned = (): boolean => abandoned.has(getStore());

/** Gives a run its own state of the SDK. A failed program's promises go on, and their resources and errors must not reach the next run. */
export function isolated<Result>(run: () => Promise<Result>): Promise<Result> {
  return withLocalStorage(() =>
    run().catch((error: unknown) => {
      abandoned.add(getStore());
      process.off("unhandledRejection", ignoreAbandoned).on("unhandledRejection", ignoreAbandoned);
      throw error;
    }),
  );
}

/** Any other rejection ends the process, as it would without this listener. */
function ignoreAbandoned(error: unknown): void {
  if (!isAbandoned() && process.listenerCount("unhandledRejection") === 1) throw error;
}

/** gRPC's code for a cancelled call: such an error only follows one that the monitor has already reported. */
const cancelled = 1;
const echoMilliseconds = 1000;

/**
 * A promise that rejects with the first unhandled rejection: the SDK reports errors inside `apply` that way. One error
 * appears there several times, so after a failure further ones are ignored for a while.
 */
function strayRejections(): { first: Promise<never>; stop: () => void; stopLater: () => void } {
  let report!: (error: unknown) => void;
  const first = new Promise<never>((_, reject) => {
    report = reject;
  });
  first.catch(() => undefined);
  const listener = (error: unknown) => {
    if (!isAbandoned() && (error as { code?: unknown } | undefined)?.code !== cancelled) report(error);
  };
  process.on("unhandledRejection", listener);
  const stop = () => void process.removeListener("unhandledRejection", listener);
  return { first, stop, stopLater: () => void setTimeout(stop, echoMilliseconds).unref() };
}
