import { oneProblem, present, type Problem, problemAt } from "../../util/index.ts";
import type { Handling, RetrySettings, RouteSettings, TextMatch } from "./traffic-settings.ts";

/** The keys that a route sets, except its `api`. */
export function routeKeys({ matches = [], connections = {}, ...others }: Partial<RouteSettings>): string[] {
  return [
    ...(matches.length === 0 ? [] : ["matches"]),
    ...Object.keys(present({ ...others, api: undefined })),
    ...Object.keys(present(connections)).map((name) => `connections.${name}`),
  ];
}

/** Those of them that apply to requests, and so need a proxy that parses the protocol. */
export function requestKeys(route: Partial<RouteSettings>): string[] {
  return routeKeys(route).filter(
    (name) => !/^(outliers|locality|connections\.(max|pending|connectMillis|idleSeconds))$/.test(name),
  );
}

/** Exactly one kind of string match must be set. */
export function textMatchProblems(at: string, match: TextMatch): Problem[] {
  const given = (["exact", "prefix", "regex"] as const).filter((form) => match[form] !== undefined);
  if (given.length !== 1) {
    const actual = given.length === 0 ? "says nothing" : `has ${given.join(" and ")}`;
    return [problemAt(at, { rule: `${actual}, but it must have one of exact, prefix and regex`, fix: "set one" })];
  }
  if (match.regex === undefined) return [];
  try {
    // Nearly the same syntax as RE2; istiod rejects patterns that are only invalid in RE2.
    new RegExp(match.regex, "u");
    return /\(\?<?[=!]|\\[1-9]/.test(match.regex)
      ? oneProblem(`${at}.regex`, {
          value: `"${match.regex}"`,
          rule: "RE2 supports neither lookarounds nor backreferences",
          fix: "remove them",
        })
      : [];
  } catch (error) {
    return oneProblem(`${at}.regex`, {
      value: `"${match.regex}"`,
      rule: `it must be a regular expression (${(error as Error).message})`,
      fix: "correct it",
    });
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
    problems.push(problemAt(`${at}.fault`, { rule: "has neither delay nor abort", fix: "set one or remove it" }));
  if (!local && !fault.inProduction) {
    problems.push(
      problemAt(`${at}.fault`, {
        value: "set",
        rule: "hosts are not local, so it would affect real requests",
        fix: `remove it, or set ${at}.fault.inProduction to true`,
      }),
    );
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
      problems.push(
        problemAt(`${at}.retries.${field}`, {
          value: "set",
          rule: "attempts is 0, so there are no retries",
          fix: "remove it",
        }),
      );
    }
    return problems;
  }
  const needed = (attempts + 1) * (perTryMillis ?? 0);
  if (timeoutMillis !== undefined && perTryMillis !== undefined && needed > timeoutMillis) {
    problems.push(
      problemAt(`${at}.retries.perTryMillis`, {
        value: `${perTryMillis}, which with ${attempts + 1} attempts is ${needed} ms`,
        rule: `timeoutMillis is ${timeoutMillis}`,
        fix: `reduce it to at most ${Math.floor(timeoutMillis / (attempts + 1))}, or increase timeoutMillis`,
      }),
    );
  }
  return problems;
}
