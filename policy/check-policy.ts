import { jobNameSuffix } from "../src/plan/jobs/index.ts";
import { formatProblem, glob } from "../src/plan/util/index.ts";
import type { ValueOf } from "../src/config/schema/slice.ts";
import type { policySchema } from "../src/config/schema/policy.ts";
import { at, nameOf, unknownNamespace } from "./object-fields.ts";
import { outboundExceptions } from "./rules/network-rules.ts";
import { rules as allRules } from "./rules.ts";
import type { Finding, PolicyFacts, PolicyInput, StackRule } from "./rule-types.ts";
import { userKey } from "./user-keys.ts";

export type Enforcement = "advisory" | "mandatory";

/** `quorum:policy` of a stack. */
export type PolicySettings = Omit<ValueOf<typeof policySchema>, "exceptions"> & {
  readonly exceptions: readonly PolicyException[];
};

export type PolicyException = Omit<ValueOf<typeof policySchema>["exceptions"][number], "rule"> & {
  readonly rule: string;
};

export interface Violation extends Finding {
  readonly rule: string;
  readonly level: Enforcement;
}

/** The result of the policy rules for a stack. */
export interface PolicyReport {
  readonly stack: string;
  /** Names of the rules that were evaluated. */
  readonly rules: readonly string[];
  readonly objects: number;
  /** What the checked objects lack of the program, and why. */
  readonly note?: string;
  /** Whether they are only those of the stack file. */
  readonly isPartial?: boolean;
  readonly violations: readonly Violation[];
  /** Warnings about secrets in the stack file and alerts that reach no one; no rule blocks a stack for it. @default nothing */
  readonly warnings?: readonly string[];
  /**
   * Each exception with the findings that it allows. Exceptions of the stack file are listed even if they allow
   * nothing, as they are no longer needed. `own`: declared by the component that owns the object.
   */
  readonly exceptions: readonly (PolicyException & {
    readonly own: boolean;
    readonly passed: readonly Finding[];
    readonly ended: boolean;
  })[];
}

/**
 * Evaluates every rule for a stack.
 *
 * @param today a day such as 2026-11-23; exceptions until that day expire at its end
 */
export function checkPolicy(
  input: PolicyInput,
  settings: PolicySettings,
  today: string,
  rules: readonly StackRule[] = allRules,
): PolicyReport {
  // The file's exceptions come first: an older file may still list ones that components now declare, and they are then
  // not reported as unused.
  const exceptions = [
    ...[...settings.exceptions, ...outboundExceptions(input.facts)].map(
      (exception): PolicyException & { own: boolean } => ({ ...exception, own: false }),
    ),
    ...input.facts.own.map((exception): PolicyException & { own: boolean } => ({ ...exception, own: true })),
  ].map((exception) => ({
    exception,
    passed: [] as Finding[],
    ended: exception.until !== undefined && exception.until < today,
    matches: matcher(exception),
  }));
  const violations: Violation[] = [];
  const { plainSecrets = [], alertSilence } = input.facts;
  const warnings = [...plainSecrets, ...(alertSilence === undefined ? [] : [alertSilence])].map(formatProblem);
  for (const { name, check } of rules) {
    const level = levelOf(name, settings, input.facts);
    const matching = exceptions.filter(({ exception, ended }) => exception.rule === name && !ended);
    for (const found of withoutInherited(check(input), input)) {
      const key = found.key ?? userKey(found, input.facts);
      const item = { ...found, ...(key !== undefined && { key }) };
      // A component's exception does not cover fields that the user adds to it, which have a key.
      const exception =
        found.refused === true
          ? undefined
          : matching.find((each) => each.matches(item) && (!each.exception.own || item.key === undefined));
      if (exception === undefined)
        violations.push({
          ...item,
          rule: name,
          level: found.refused === true ? "mandatory" : found.isAdvisory === true ? "advisory" : level,
        });
      else exception.passed.push(item);
    }
  }
  return {
    stack: input.facts.stack,
    rules: rules.map(({ name }) => name),
    objects: input.resources.length,
    violations,
    ...(warnings.length > 0 && { warnings }),
    exceptions: exceptions
      .filter(({ exception, passed }) => !exception.own || passed.length > 0)
      .map(({ exception, passed, ended }) => ({ ...exception, passed, ended })),
  };
}

/** Backups and drills run with the image and the privileges of their service: what a rule finds there is reported, or excepted, once. */
function withoutInherited(findings: readonly Finding[], { resources, facts }: PolicyInput): readonly Finding[] {
  const found = new Set(findings.map(({ object }) => object));
  const inheriting = resources.flatMap(({ object }) => {
    const service = at(object, "metadata", "labels", "quorum.dev/backup-of");
    if (object.kind !== "CronJob" || typeof service !== "string") return [];
    const workload = (kind: string) => nameOf({ ...object, kind, metadata: { ...object.metadata, name: service } });
    return found.has(workload("Deployment")) || found.has(workload("StatefulSet")) ? [nameOf(object)] : [];
  });
  return findings.filter((finding) => !inheriting.includes(finding.object) || userKey(finding, facts) !== undefined);
}

export const isProduction = (stack: string): boolean => stack.startsWith("prod");

/** Whether a stack has a name such as `dev` or `dev-anna`. */
export const isDevelopment = (stack: string): boolean => /^dev(elop(ment)?)?(?![a-z])/i.test(stack);

/** The enforcement level of a rule in a stack. */
export function levelOf(
  rule: string,
  { enforcement, mandatory }: PolicySettings,
  { stack }: Pick<PolicyFacts, "stack">,
): Enforcement {
  if ((mandatory as readonly string[]).includes(rule)) return "mandatory";
  return enforcement ?? (isProduction(stack) ? "mandatory" : "advisory");
}

export function refusals({ violations }: PolicyReport): Violation[] {
  return violations.filter(({ level }) => level === "mandatory");
}

const runOfJob = new RegExp(`^(Job .*[^*])${jobNameSuffix}$`);

/** A one-off job's Job gets a new name with each image, and has a provisional one until that is built. */
export const withoutRun = (object: string): string => object.replace(runOfJob, "$1");

/** If an object's namespace is not known yet, only the rest of its name is matched. */
function matcher({ object, field }: PolicyException): (finding: Finding & Pick<Violation, "key">) => boolean {
  const pattern = withoutRun(object);
  const ofObject = [glob(pattern), glob(pattern.replace(/ [^/]+\//, ` ${unknownNamespace}/`))];
  const ofField = field === undefined ? undefined : glob(field);
  return (item) =>
    ofObject.some((each) => each.test(item.object) || each.test(withoutRun(item.object))) &&
    (ofField === undefined || ofField.test(item.field) || (item.key !== undefined && ofField.test(item.key)));
}
