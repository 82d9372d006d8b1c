import { type NamespaceRole, roleOfNamespace } from "../../calls/index.ts";
import { type Problem, problemAt } from "../../util/index.ts";
import type { Credentials } from "./scrape-credentials.ts";
import type { OwnTarget } from "./own-targets.ts";
import type { RemoteWrite } from "./remote-write.ts";

/** Context that the user's own targets are checked against. */
export interface TargetContext {
  readonly platform: "owned" | "shared";
  /** Rejects placeholders for unset values. */
  readonly complete: boolean;
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  /** Names of all jobs of the stack's Prometheus, including those of these targets. */
  readonly jobs: readonly string[];
}

const key = "quorum:monitoring.prometheus";

/** Problems in additional scrape targets, and in remote write endpoints. */
export function ownTargetProblems(
  { scrape, remoteWrite }: { readonly scrape: readonly OwnTarget[]; readonly remoteWrite: readonly RemoteWrite[] },
  context: TargetContext,
): Problem[] {
  return [
    ...scrape.flatMap((item, index) => targetProblems(`${key}.scrape.${index}`, item, context)),
    ...remoteWrite.flatMap((item, index) => credentialProblems(`${key}.remoteWrite.${index}`, item, context)),
  ];
}

function targetProblems(at: string, target: OwnTarget, context: TargetContext): Problem[] {
  const { job, targets, pods } = target;
  const problems = credentialProblems(at, target, context);
  if ((targets === undefined) === (pods === undefined)) {
    const actual = targets === undefined ? "has neither targets nor pods" : "has both targets and pods";
    problems.push(problemAt(at, { rule: `${actual}, but exactly one of them is required`, fix: "set one" }));
  }
  if (targets?.length === 0)
    problems.push(problemAt(`${at}.targets`, { rule: "is empty", fix: "add an address, or remove it" }));
  if (context.jobs.filter((name) => name === job).length > 1)
    problems.push(problemAt(`${at}.job`, { value: `"${job}"`, rule: "another job has that name", fix: "rename it" }));
  if (pods === undefined) return problems;
  const namespaceRole = roleOfNamespace(pods.namespace, context.namespaces);
  if (namespaceRole !== undefined) {
    const details = {
      value: `"${pods.namespace}"`,
      rule: `that is quorum:namespaces.${namespaceRole}, whose services are scraped with their setting scrape`,
      fix: "use that",
    };
    problems.push(problemAt(`${at}.pods.namespace`, details));
  }
  if (context.platform === "shared") {
    const details = {
      value: "set",
      rule: "on a shared platform Prometheus does not discover pods in other namespaces",
      fix: "set their addresses as targets",
    };
    problems.push(problemAt(`${at}.pods`, details));
  }
  return problems;
}

function credentialProblems(at: string, credentials: Credentials, { complete }: TargetContext): Problem[] {
  const { username, password, bearerToken } = credentials;
  const problems = Object.entries({ password, bearerToken }).flatMap(([name, value]): Problem[] =>
    complete && typeof value === "string" && value.startsWith("unset:")
      ? [problemAt(`${at}.${name}`, { value: "not set", rule: "required", fix: "set the secret" })]
      : [],
  );
  if (password !== undefined && username === undefined)
    problems.push(problemAt(`${at}.username`, { value: null, rule: "password needs it", fix: "set both or neither" }));
  if (username !== undefined && bearerToken !== undefined)
    problems.push(
      problemAt(`${at}.bearerToken`, { value: "set", rule: "username is also set", fix: "remove one of them" }),
    );
  return problems;
}
