import { relative } from "node:path";
import type { Config } from "../../config/parse.ts";
import { checkPolicy, type PolicyReport, refusals, isDevelopment } from "../../../policy/check-policy.ts";
import { policyFacts } from "../../../policy/policy-facts.ts";
import { policySummary, violationLine } from "../../../policy/format.ts";
import { isFromManifest } from "../../../policy/read-object.ts";
import type { PolicyResource } from "../../../policy/rule-types.ts";
import { type DesiredObject, type KubeObject, secretsOf } from "../runtime/objects.ts";
import { renderForReview } from "./render-program.ts";
import { ExitError } from "../../system/errors.ts";
import { type Stack, workspace } from "../stack-file/load-stack.ts";
import { programFile } from "../../program/project/entry-point.ts";
import { verboseOnly, isConcise } from "../../system/progress.ts";
import { secretMask } from "../../system/secret-values.ts";
import { mapStrings } from "../../plan/util/index.ts";
import { asAdvice } from "../../system/advice.ts";

/** Exit code if a stack violates a mandatory rule: distinct from that of a failed command. */
export const policyExitCode = 3;
/** More lines of advice would drown out the command's own output. */
const shownAdvice = 5;
/** The rules whose violations endanger data. */
const dataRules = ["backups", "protected-data"];

/** Evaluates the policies for a program's objects. @throws if there are none, which is no reason to pass */
export function evaluatePolicies(config: Config, stack: string, objects: readonly DesiredObject[]): PolicyReport {
  if (objects.length === 0)
    throw new Error(
      `${relative(workspace.root, programFile(workspace))} creates no Kubernetes object, so the policy of stack ${stack} has checked nothing; set main in Pulumi.yaml to the stack's program, which must create its resources when it is imported, or in its default export`,
    );
  const resources = objects.map((desired): PolicyResource => {
    const { object, protect, retain, urn } = desired;
    return {
      object,
      rendered: asRendered(desired),
      kept: protect || retain,
      isAdded: isFromManifest(urn),
      name: urn.split("::").slice(3).join("::"),
    };
  });
  const today = new Date().toISOString().slice(0, 10);
  return checkPolicy({ facts: policyFacts(config, stack), resources }, config.policy, today);
}

/** A pull request is checked without the values of secrets, and its deployment must get the same verdict. */
function asRendered(desired: DesiredObject): KubeObject | undefined {
  const marked = desired.object.kind === "Secret" ? [] : secretsOf(desired);
  if (marked.length === 0) return undefined;
  const mask = secretMask([]);
  // A short value is only masked in quotes.
  const conceal = (text: string): string => mask(`"${text}"`).slice(1, -1).replaceAll("[secret]", "unset:value");
  return mapStrings(desired.object, (text) => (marked.includes(text) ? conceal(text) : text)) as KubeObject;
}

/**
 * Evaluates the policies for a stack's render: needs no cluster, Docker or credentials.
 *
 * @param log receives the program's output
 */
export async function evaluateRender(stack: Stack, log: (line: string) => void): Promise<PolicyReport> {
  const config = stack.config();
  const { objects, ...limits } = await renderForReview({
    config: stack.values(),
    program: programFile(workspace),
    log,
  });
  return { ...evaluatePolicies(config, stack.name, objects), ...limits };
}

/**
 * Reports every violation.
 *
 * @throws ExitError if a mandatory rule is violated
 */
export function enforce(report: PolicyReport, log: (line: string) => void, hasChangedHosts = false): void {
  const refused = refusals(report);
  // `policy` and `--verbose` show what a development stack would need in production.
  const isQuiet = isConcise() && isDevelopment(report.stack);
  const advisory = isQuiet ? [] : report.violations.filter(({ level }) => level === "advisory");
  for (const item of advisory) if (dataRules.includes(item.rule)) log(`advisory: ${violationLine(item)}`);
  // An exception only postpones the backup of a volume: `backup: false` says that it needs none.
  const excepted = isQuiet ? [] : report.exceptions.flatMap(({ rule, passed }) => (rule === "backups" ? passed : []));
  for (const { object, text } of excepted) if (object.endsWith(".volumes")) log(`warning: ${object} ${text}`);
  const others = advisory.filter(({ rule }) => !dataRules.includes(rule));
  for (const item of others.slice(0, shownAdvice)) log(asAdvice(`advisory: ${violationLine(item)}`));
  if (others.length > shownAdvice)
    log(
      asAdvice(`advisory: ${others.length - shownAdvice} more; npx quorum policy --stack ${report.stack} lists them`),
    );
  (refused.length === 0 ? verboseOnly(log) : log)(policySummary(report));
  if (refused.length === 0) return;
  const lines = refused.map((item) => `  ${violationLine(item)}`);
  throw new ExitError(
    `stack ${report.stack} violates the policy, so ${hasChangedHosts ? "only the hosts were" : "nothing was"} changed; fix it, or add an exception with a reason to quorum:policy.exceptions:\n${lines.join("\n")}`,
    policyExitCode,
  );
}
