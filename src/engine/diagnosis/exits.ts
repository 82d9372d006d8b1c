import { minReadySeconds } from "../../plan/services/index.ts";
import {
  containerOf,
  type ContainerStatus,
  type LiveProbe,
  podSpecOf,
  statusOf,
  trueCondition,
} from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { wrongAddresses } from "./addresses.ts";
import { type Cause, duration, secondsBetween, settingOf, type Subject } from "./cause.ts";
import { blockedInLog } from "./connections.ts";
import type { Evidence } from "./evidence.ts";
import { lastSeen } from "./listings.ts";
import { excerpt, logHints, memorySetting } from "./log-hints.ts";
import { failedProbe, probeSeconds } from "./probes.ts";

/** A container that has run this long since its last exit has recovered. */
const recoveredSeconds = 600;

/** Whether a container has exited, and has not shown since then that it runs longer now. */
export function hasExited(pod: KubeObject, { name, state, lastState, ready }: ContainerStatus): boolean {
  if (state?.waiting?.reason === "CrashLoopBackOff") return true;
  const { restartPolicy = "Always", initContainers = [] } = podSpecOf(pod);
  const { containerStatuses: main = [] } = statusOf(pod);
  // The kubelet stops the sidecars of a job that is done, and only then marks its pod as succeeded.
  if (restartPolicy !== "Always" && main.length > 0 && main.every((each) => each.state?.terminated?.exitCode === 0))
    return false;
  const ended = state?.terminated ?? lastState?.terminated;
  // A container ends with an unknown reason when its node restarts.
  if (ended === undefined || (ended.reason === "Unknown" && state?.terminated === undefined)) return false;
  const mayEnd = restartPolicy !== "Always" || initContainers.some((container) => container.name === name);
  if (ended.exitCode === 0 && mayEnd) return false;
  if (state?.running === undefined) return true;
  // A new sandbox shows that the whole pod was stopped, as when its server moves.
  const sandboxStart = trueCondition(pod, "PodReadyToStartContainers")?.lastTransitionTime ?? "";
  if (ready === true && Date.parse(sandboxStart) > Date.parse(ended.finishedAt ?? "")) return false;
  const doubled = 2 * secondsBetween(ended.startedAt, ended.finishedAt);
  const proofSeconds = Math.max(ready ? minReadySeconds : 60, Math.min(doubled, recoveredSeconds));
  return secondsBetween(state.running.startedAt) < proofSeconds;
}

/** Why a container has exited. */
export async function exitCause(
  subject: Subject,
  pod: KubeObject,
  status: ContainerStatus,
  evidence: Evidence,
): Promise<Cause> {
  const { name, state, lastState, restartCount: restarts = 0 } = status;
  const { exitCode, reason, message, startedAt, finishedAt } = state?.terminated ?? lastState?.terminated ?? {};
  const container = containerOf(pod, name);
  const loops = state?.waiting?.reason === "CrashLoopBackOff" || (state?.terminated !== undefined && restarts > 0);
  const common = { blocks: loops ? ("crash" as const) : undefined, restarts };
  const after = startedAt === undefined ? "" : ` after ${duration(secondsBetween(startedAt, finishedAt))}`;
  if (reason === "OOMKilled") {
    const limit = container?.resources?.limits?.["memory"];
    const text = `was killed at its memory limit${limit === undefined ? "" : ` of ${limit}`}${after}; raise ${memorySetting(subject)}`;
    return { ...common, id: "memory", state: "out of memory", text };
  }
  if (reason === "StartError" || reason === "ContainerCannotRun")
    return { ...common, ...startFailure(subject, message) };
  const mayBeKilled = [0, 137, 143].includes(exitCode ?? 0);
  const [log, warnings] = await Promise.all([
    evidence.lastLog(pod, status),
    mayBeKilled ? evidence.warningsOf(pod) : [],
  ]);
  // The kubelet reports a probe that keeps failing at least every five minutes, so an older failure has not ended the container.
  const earliestKill =
    Date.parse(finishedAt ?? "") - (330 + (podSpecOf(pod).terminationGracePeriodSeconds ?? 30)) * 1000;
  const probe = warnings.find(
    (event) =>
      hasKilled(event.message ?? "", secondsBetween(startedAt, finishedAt), container?.startupProbe) &&
      lastSeen(event) >= Math.max(Date.parse(startedAt ?? ""), earliestKill) &&
      (event.involvedObject.fieldPath ?? `{${name}}`).endsWith(`{${name}}`),
  );
  if (probe !== undefined) {
    const text = `was restarted${after}, as it ${failedProbe(subject, container, probe.message ?? "")}`;
    return { ...common, id: "restarted", state: "fails its probe", text, quoted: excerpt(log).slice(-5) };
  }
  const hints = [...(exitCode === 0 ? [mustKeepRunning(subject)] : []), ...logHints(subject, container, log)];
  const wrong = await wrongAddresses(subject, pod, log, evidence);
  const calls = wrong.length > 0 ? wrong : await blockedInLog(subject, pod, log, evidence);
  return {
    ...common,
    id: `exit ${exitCode}`,
    state: podSpecOf(pod).restartPolicy === "Never" ? "failed" : "crashing",
    text: `exited with code ${exitCode ?? "unknown"}${after}${log.length === 0 ? ", without output" : ""}`,
    endsWithLog: log.length > 0,
    quoted: excerpt(log),
    hints: [...hints, ...calls.map(({ text }) => `it ${text}`)],
    lacksServer: calls.length === 0 && /refused|is starting up/i.test(log.join("\n")),
  };
}

/** A startup probe fails during every start; the kubelet acts only once its time is over. */
function hasKilled(event: string, ranSeconds: number, startupProbe: LiveProbe | undefined): boolean {
  if (event.startsWith("Liveness probe failed")) return true;
  return event.startsWith("Startup probe failed") && ranSeconds >= probeSeconds(startupProbe) - 2;
}

function mustKeepRunning({ key }: Subject): string {
  const otherwise = key === undefined ? "make it a Job" : "move it to quorum:jobs";
  return `its process must keep running: start it in the foreground, or ${otherwise}`;
}

/** The container runtime could not start the process. */
export function startFailure(subject: Subject, message = ""): Pick<Cause, "id" | "state" | "text"> {
  const [, program, problem = ""] = /exec: "([^"]+)": (?:stat \S+ )?([^:]+)/.exec(message) ?? [];
  const text =
    program === undefined
      ? `cannot start: ${message}; correct the command, mounts or user of ${subject.key ?? "its container"}`
      : `cannot run ${program}: ${problem}; correct ${settingOf(subject, "command")}, or the image`;
  return { id: "start", state: "cannot start", text };
}
