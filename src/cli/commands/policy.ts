import { policyMarkdown, policyText } from "../../../policy/format.ts";
import { refusals } from "../../../policy/check-policy.ts";
import { readOptions } from "../options/options.ts";
import { evaluateRender, policyExitCode } from "../../engine/session/enforce-policy.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { withRenderedConfig } from "../../operations/stack/rendered-config.ts";
import { createRun } from "../create-run.ts";

/** `npx quorum policy`: evaluates the policies against a stack's render. Exits with 3 if a mandatory one is violated. */
export async function policy(argv: string[]): Promise<number> {
  const options = readOptions("policy", argv);
  const { json, markdown } = options;
  const { stack } = await withRenderedConfig(createRun(options), "review");
  const report = await evaluateRender(stack, printToStderr);
  if (json) printLine(JSON.stringify(report, null, 2));
  else printLine(markdown ? policyMarkdown(report) : policyText(report));
  return refusals(report).length === 0 ? 0 : policyExitCode;
}
