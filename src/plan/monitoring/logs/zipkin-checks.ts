import { oneProblem, type Problem, problemAt } from "../../util/index.ts";
import type { Slice, StackKeys } from "../../../config/schema/slice.ts";
import { memoryFor, spansIn, type ZipkinSettings } from "./zipkin.ts";

/** The part of the monitoring that is checked here. */
export interface ZipkinOptions {
  readonly zipkin: ZipkinSettings &
    Slice<
      StackKeys["monitoring"]["zipkin"],
      "enabled" | "elasticsearch?.url" | "elasticsearch?.username?" | "elasticsearch?.password?"
    >;
}

/** Contradictions in the settings of Zipkin's span storage. */
export function zipkinProblems({ zipkin }: ZipkinOptions, complete: boolean): Problem[] {
  const { enabled, maxSpans, memoryMiB, elasticsearch } = zipkin;
  if (!enabled) return [];
  if (elasticsearch !== undefined) return [...urlProblems(elasticsearch), ...signInProblems(elasticsearch, complete)];
  const room = spansIn(memoryMiB);
  if (maxSpans <= room) return [];
  return oneProblem("quorum:monitoring.zipkin.maxSpans", {
    value: maxSpans,
    rule: `memoryMiB ${memoryMiB} fits ${room}`,
    fix: `reduce it, or increase memoryMiB to ${memoryFor(maxSpans)}`,
  });
}

/** The URL is never shown: it may contain a password. */
function urlProblems({ url }: NonNullable<ZipkinOptions["zipkin"]["elasticsearch"]>): Problem[] {
  const parsed = URL.parse(url);
  if (parsed === null || (parsed.username === "" && parsed.password === "")) return [];
  const details = {
    rule: "contains a user name or a password, but the URL is visible in the pods",
    fix: "set username and password, and the URL without them",
  };
  return [problemAt("quorum:monitoring.zipkin.elasticsearch.url", details)];
}

function signInProblems(
  { username, password }: NonNullable<ZipkinOptions["zipkin"]["elasticsearch"]>,
  complete: boolean,
): Problem[] {
  const key = "quorum:monitoring.zipkin.elasticsearch";
  if (username !== undefined && password === undefined) {
    return oneProblem(`${key}.password`, {
      value: null,
      rule: "username is set",
      fix: "set it with `pulumi config set --secret --path`, or remove username",
    });
  }
  if (username === undefined && password !== undefined) {
    return [problemAt(`${key}.username`, { value: null, rule: "password is set", fix: "set it, or remove password" })];
  }
  if (complete && password?.startsWith("unset:") === true) {
    return [problemAt(`${key}.password`, { rule: "is a placeholder for a secret that is not set", fix: "set it" })];
  }
  return [];
}
