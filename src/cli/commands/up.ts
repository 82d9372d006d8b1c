import { deployStack } from "../../operations/deploy/deploy-stack.ts";
import { FailedRun, failureKind } from "../../operations/deploy/failed-run.ts";
import { describeFailure } from "../../system/errors.ts";
import { readOptions } from "../options/options.ts";
import { showProgress } from "../progress/show-progress.ts";
import { reserveStdout } from "../../system/terminal.ts";
import { printJson, printLine } from "../../system/output.ts";
import { createRun } from "../create-run.ts";
import { appOf } from "../../operations/deploy/resolve-app.ts";
import { withCheckoutConfig } from "../../operations/deploy/checkout-config.ts";

/** `npx quorum up`: deploys a stack, and prints its outputs. */
export async function up(argv: string[]): Promise<number> {
  const options = readOptions("up", argv);
  using _stdout = options.json ? reserveStdout() : undefined;
  using _progress = showProgress(options);
  try {
    return await withCheckoutConfig(createRun(options, printLine, printLine), "up", async (run) => {
      const { engine, outputs, summary } = await deployStack(run, { app: appOf(options) });
      if (options.json) printJson({ stack: options.stack, engine: engine?.engine, summary, outputs });
    });
  } catch (error) {
    const next = error instanceof FailedRun ? error.end.next : undefined;
    if (options.json)
      printJson({
        stack: options.stack,
        error: { kind: failureKind(error), message: describeFailure(error, false), next },
      });
    throw error;
  }
}
