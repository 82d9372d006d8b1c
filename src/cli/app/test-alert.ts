import { randomUUID } from "node:crypto";
import { testAlert } from "../../plan/monitoring/rules/index.ts";
import type { PartConnection } from "../../program/cluster/part-connection.ts";
import { pause } from "../../system/process.ts";

/** One replica of Alertmanager. */
interface Alertmanager extends Pick<PartConnection, "request"> {
  /** The end of its log. */
  readonly log: () => Promise<string>;
}

interface Test {
  readonly stack: string;
  readonly receiver: string;
  /** Those that the receiver takes. @default all */
  readonly severities?: readonly string[] | undefined;
  /** How long to wait for an attempt. */
  readonly seconds: number;
}

const pollMilliseconds = 500;
const firingMilliseconds = 60_000;

/**
 * Sends an alert that only this receiver gets, by the configuration, the credentials and the network of real ones.
 *
 * @throws with Alertmanager's reason if the receiver does not accept it
 */
export async function sendTestAlert(
  alertmanager: Alertmanager,
  { stack, receiver, severities, seconds }: Test,
): Promise<void> {
  const before = await attemptsOf(alertmanager, receiver);
  if (before === undefined)
    throw new Error(
      `the running Alertmanager cannot test the receiver ${receiver}; run npx quorum up --stack ${stack}`,
    );
  // A pager treats a critical alert differently from a warning.
  const severity = severities === undefined || severities.includes("critical") ? "critical" : severities[0];
  const labels = {
    alertname: testAlert.name,
    severity,
    stack,
    [testAlert.receiverLabel]: receiver,
    [testAlert.idLabel]: randomUUID(),
  };
  const annotations = {
    summary: "This is a test, and nothing is wrong",
    description: `Someone ran npx quorum alert test ${receiver}.`,
  };
  const endIn = (milliseconds: number) =>
    alertmanager.request("/api/v2/alerts", [
      { labels, annotations, endsAt: new Date(Date.now() + milliseconds).toISOString() },
    ]);
  await endIn(seconds * 1000 + firingMilliseconds);
  for (
    const deadline = performance.now() + seconds * 1000;
    performance.now() < deadline;
    await pause(pollMilliseconds)
  ) {
    if (((await attemptsOf(alertmanager, receiver))?.all ?? 0) <= before.all) continue;
    await endIn(firingMilliseconds);
    // An attempt is counted before its failure.
    const { failed = 0 } = (await attemptsOf(alertmanager, receiver)) ?? {};
    if (failed === before.failed) return;
    const reason = reasonIn(await alertmanager.log(), receiver) ?? "see Alertmanager's log";
    throw new Error(
      `${receiver} has not accepted the test notification: ${reason}; check quorum:monitoring.alertmanager.receivers.${receiver}`,
    );
  }
  throw new Error(
    `${receiver} has not answered within ${seconds} s; check its address and quorum:monitoring.alertmanager.outbound, and that no silence matches ${testAlert.name}`,
  );
}

/** The finished requests to a receiver; undefined if Alertmanager does not count them. */
async function attemptsOf(
  { request }: Alertmanager,
  receiver: string,
): Promise<{ all: number; failed: number } | undefined> {
  const lines = (await request("/metrics")).split("\n").filter((line) => line.includes(`receiver_name="${receiver}"`));
  const sumOf = (metric: string) =>
    lines
      .filter((line) => line.startsWith(`${metric}{`))
      .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
  const [all, failed] = [
    sumOf("alertmanager_notification_requests_total"),
    sumOf("alertmanager_notification_requests_failed_total"),
  ];
  return lines.length === 0 ? undefined : { all, failed };
}

/** The error of the latest attempt, without URLs, which are secrets. */
function reasonIn(log: string, receiver: string): string | undefined {
  const line = log
    .split("\n")
    .findLast((text) => text.includes(`receiver=${receiver} `) || text.includes(`err="${receiver}/`));
  const [, error] = / err="((?:[^"\\]|\\.)*)"/.exec(line ?? "") ?? [];
  return error
    ?.replace(/\\(.)/g, "$1")
    .replace(/^.*attempts?: /, "")
    .replace(/https?:\/\/[^\s"]+/g, "its URL")
    .slice(0, 300);
}
