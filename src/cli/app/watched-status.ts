import { duration } from "../../engine/diagnosis/cause.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { statusOf } from "../../engine/kubernetes/live-fields.ts";
import type { WatchedSite } from "../../plan/catalog/index.ts";
import { numberOf } from "../../plan/mesh/routes/index.ts";
import { databaseScript } from "../../plan/platform/index.ts";
import { lines, parseJson, shellText } from "../../plan/util/index.ts";
import { type PrometheusEndpoint, readPrometheus } from "../../program/cluster/prometheus-query.ts";
import { Interrupted } from "../../system/errors.ts";
import { lastLines } from "../../system/process.ts";
import { type Member, readMembers } from "../../operations/pods/live-app.ts";
import type { OutlinedMember } from "../../operations/records/outline.ts";

/** What `activity` of components/programs/databases/postgres-activity.sh prints. */
interface Activity {
  readonly used: number;
  readonly limit: number;
  readonly statements: readonly { pid: number; seconds: number; state: string; text: string }[];
}

/** One number for each expression; undefined if it has no result. */
type Query = (expressions: readonly string[]) => Promise<(number | undefined)[]>;

/** The lines of `status` on a site or a database that an exporter watches. */
export async function readWatched(
  kubectl: Kubectl,
  prometheus: PrometheusEndpoint | undefined,
  member: OutlinedMember,
): Promise<string[]> {
  const { name, namespace, requests, database } = member;
  // The lines on alerts say why Prometheus is unavailable.
  const query: Query = async (expressions) => {
    if (prometheus === undefined) return [];
    const answers = await orError(readPrometheus(kubectl, prometheus, expressions));
    return answers instanceof Error ? [] : answers.map(numberOf);
  };
  if (requests !== undefined) return siteLines({ namespace, service: name, requests }, query);
  const activity =
    database?.engine === "postgres" ? await orError(readActivity(kubectl, member, database.port)) : undefined;
  return databaseLines(member, activity, query);
}

async function orError<Result>(work: Promise<Result>): Promise<Result | Error> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    return error as Error;
  }
}

/** The result of each request of the blackbox exporter. */
export async function siteLines(
  { namespace, service, requests = [] }: Pick<WatchedSite, "namespace" | "service"> & Pick<OutlinedMember, "requests">,
  query: Query,
): Promise<string[]> {
  const names = ["site:status:max", "site:up:bool", "site:proven:bool", "site:loop:bool"];
  const values = await query(
    requests.flatMap(({ check, url }) =>
      names.map(
        (name) =>
          `${name}{namespace="${namespace}", service="${service}", check="${check}", url=${JSON.stringify(url)}}`,
      ),
    ),
  );
  if (values.length === 0) return [];
  const checks = requests.map(({ check, url }, index) => {
    const [status, up, proven, loop] = values.slice(index * names.length);
    const title = `${check === "public" ? "public URL" : "Service"} ${url}`;
    if (status === undefined) return `${title}: not requested yet`;
    const answer = status === 0 ? "no response" : `status ${status}`;
    if (up === 1) return `${title}: ${answer}`;
    if (loop === 1) return `${title}: FAILS, as it redirects to itself with ${answer}`;
    if (proven === 1) return `${title}: FAILS with ${answer}`;
    const never = check === "public" ? "succeeded from inside the cluster" : "answered HTTP";
    return `${title}: ${answer}; it has not ${never} in three days, so it does not page`;
  });
  const hasPublic = requests.some(({ check }) => check === "public");
  return hasPublic
    ? checks
    : [...checks, "public URL: not requested, as the stack file has no address that pods can reach"];
}

async function readActivity(kubectl: Kubectl, member: Member, port: number): Promise<Activity> {
  const [live] = await readMembers(kubectl, [member], "pods");
  const pod = live?.pods.find((item) => statusOf(item).phase === "Running");
  if (pod === undefined) throw new Error("no pod runs");
  const input = lines(
    `DATABASE_HOST=127.0.0.1 DATABASE_PORT=${port}`,
    databaseScript("postgres"),
    shellText("databases/postgres-activity.sh"),
    "activity",
  );
  const container = { namespace: member.namespace, name: pod.metadata.name, container: member.name };
  return parseJson(
    await kubectl.exec(container, ["sh", "-s"], { input, signal: AbortSignal.timeout(15_000) }),
    "psql's output",
  ) as Activity;
}

/** A server without a free connection refuses this command too, so its exporter's count stands in. */
export async function databaseLines(
  { namespace, name }: Pick<Member, "namespace" | "name">,
  activity: Activity | Error | undefined,
  query: Query,
): Promise<string[]> {
  const of = `{namespace="${namespace}", service="${name}"}`;
  const [up, proven, full, ...measured] = await query([
    `database:up:max${of}`,
    `max_over_time(database:up:max${of}[3d])`,
    `database:used:ratio${of}`,
    `database:connections:sum${of}`,
    `database:connections:limit${of}`,
  ]);
  const [used, limit] =
    activity === undefined || activity instanceof Error ? measured : [activity.used, activity.limit];
  const never = proven === 1 ? "" : "; it has not in three days, so no alert watches this database";
  return [
    ...(up === 0 ? [`its exporter cannot log in${never}: see docs/runbooks/database-login.md`] : []),
    `connections: ${used === undefined || limit === undefined ? "unknown" : `${used} of ${limit}`}`,
    ...(full === undefined ? [] : [`size: ${Math.round(full * 100)} % of its capacity`]),
    ...(activity === undefined ? [] : statementLines(activity)),
  ];
}

function statementLines(activity: Activity | Error): string[] {
  if (activity instanceof Error)
    return [
      `statements: unknown (${/FATAL: +(.*)/.exec(activity.message)?.[1] ?? lastLines(activity.message, 1).join("")})`,
    ];
  if (activity.statements.length === 0) return ["statements: none is running"];
  return [
    "longest running statements, by the age of their transaction:",
    ...activity.statements.map(
      ({ pid, seconds, state, text }) => `  ${duration(seconds)}, ${state}, pid ${pid}: ${withoutLiterals(text)}`,
    ),
  ];
}

/** A statement without numbers, up to its first string or comment: where a string ends depends on settings of the session. */
export function withoutLiterals(statement: string): string {
  const text = statement.replace(/^(\s|\/\*((?!\/\*|\*\/)[^])*\*\/|--.*\n)+/, "");
  const [start = ""] = text.split(/'|\$(?!\d)|--|\/\*/, 1);
  const shown = start
    .replaceAll(/(?<![\w$])\d[\w.]*/g, "?")
    .replaceAll(/[\s\p{Cc}]+/gu, " ")
    .slice(0, 160)
    .trimEnd();
  return start === text && shown.length < 159 ? shown : `${shown} …`;
}
