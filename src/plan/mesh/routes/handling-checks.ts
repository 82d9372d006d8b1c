import { oneProblem, type Problem } from "../../util/index.ts";
import type { Handling, RetrySettings, TextMatch } from "./traffic-settings.ts";

/** Exactly one kind of string match must be set. */
export function textMatchProblems(at: string, match: TextMatch): Problem[] {
  const given = (["exact", "prefix", "regex"] as const).filter((form) => match[form] !== undefined);
  if (given.length !== 1) {
    const actual = given.length === 0 ? "says nothing" : `has ${given.join(" and ")}`;
    return [{ key: at, text: `${actual}, but it must have one of exact, prefix and regex; set one` }];
  }
  if (match.regex === undefined) return [];
  try {
    // Nearly the same syntax as RE2; istiod rejects patterns that are only invalid in RE2.
    new RegExp(match.regex, "u");
    return /\(\?<?[=!]|\\[1-9]/.test(match.regex)
      ? oneProblem(
          `${at}.regex`,
          `is "${match.regex}", but RE2 supports neither lookarounds nor backreferences; remove them`,
        )
      : [];
  } catch (error) {
    return oneProblem(
      `${at}.regex`,
      `is "${match.regex}", but it must be a regular expression (${(error as Error).message}); correct it`,
    );
  }
}

/** Contradictions in the settings for request handling. */
export function handlingProblems(
  at: string,
  { timeoutMillis, retries, fault }: Handling,
  { local }: { readonly local: boolean },
): Problem[] {
  const problems = retries === undefined ? [] : retryProblems(at, timeoutMillis, retries);
  if (fault === undefined) return problems;
  if (fault.delay === undefined && fault.abort === undefined)
    problems.push({ key: `${at}.fault`, text: "has neither delay nor abort; set one or remove it" });
  if (!local && !fault.inProduction) {
    problems.push({
      key: `${at}.fault`,
      text: `is set, but hosts are not local, so it would affect real requests; remove it, or set ${at}.fault.inProduction to true`,
    });
  }
  return problems;
}

/** All attempts together must fit into the overall timeout, or the last ones would be cut off without a response. */
export function retryProblems(at: string, timeoutMillis: number | undefined, retries: RetrySettings): Problem[] {
  const { attempts, perTryMillis, on, budget } = retries;
  const problems: Problem[] = [];
  if (attempts === 0) {
    for (const [field, value] of Object.entries({ perTryMillis, on, budget })) {
      if (value === undefined) continue;
      problems.push({
        key: `${at}.retries.${field}`,
        text: "is set, but attempts is 0, so there are no retries; remove it",
      });
    }
    return problems;
  }
  const needed = (attempts + 1) * (perTryMillis ?? 0);
  if (timeoutMillis !== undefined && perTryMillis !== undefined && needed > timeoutMillis) {
    problems.push({
      key: `${at}.retries.perTryMillis`,
      text: `is ${perTryMillis}, which with ${attempts + 1} attempts is ${needed} ms, but timeoutMillis is ${timeoutMillis}; reduce it to at most ${Math.floor(timeoutMillis / (attempts + 1))}, or increase timeoutMillis`,
    });
  }
  return problems;
}
