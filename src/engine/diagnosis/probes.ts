import { list } from "../../plan/util/index.ts";
import { type ContainerStatus, containerOf, type LiveContainer, type LiveProbe } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { type Cause, secondsBetween, settingOf, type Subject } from "./cause.ts";
import type { Evidence } from "./evidence.ts";
import { lastSeen } from "./listings.ts";
import { hasSidecar, reverseProxyFix, sidecarName } from "./sidecar.ts";
import { isLoopback, showEnd, type Sockets } from "./sockets.ts";

/** A process that has no port open after this time is reported as slow. */
const slowSeconds = 20;

/** Ports that open before an app's own: debuggers, Erlang's distribution, cluster transports, Istio's proxy. */
const isAuxiliary = (port: number): boolean =>
  [4369, 5005, 7800, 9229, 9300, 25672].includes(port) || (port >= 15000 && port <= 15090) || port >= 32768;

/** Time until a probe that keeps failing takes effect. */
export function probeSeconds(probe: LiveProbe | undefined): number {
  if (probe === undefined) return 0;
  return (probe.initialDelaySeconds ?? 0) + (probe.periodSeconds ?? 10) * (probe.failureThreshold ?? 3);
}

const startupSetting = (subject: Subject): string =>
  settingOf(subject, "probes.startupSeconds", "failureThreshold of its startupProbe");

/** Why a running container is not ready; undefined while that is normal. */
export async function unreadyCause(
  subject: Subject,
  pod: KubeObject,
  { name, state, started }: ContainerStatus,
  sockets: Sockets | undefined,
  evidence: Evidence,
): Promise<Cause | undefined> {
  const startedAt = state?.running?.startedAt;
  const seconds = secondsBetween(startedAt);
  if (name === sidecarName) {
    const text = `is not ready after ${seconds} s; it needs its configuration from istiod, so see its log`;
    return seconds < slowSeconds ? undefined : { id: "sidecar", state: "proxy not ready", text };
  }
  const container = containerOf(pod, name);
  const isStarting = started !== true && container?.startupProbe !== undefined;
  const probe = isStarting ? container.startupProbe : container?.readinessProbe;
  const port = portOf(container, probe);
  const wrong = sockets && port !== undefined ? wrongListener(subject, container, port, sockets) : undefined;
  if (wrong !== undefined) return wrong;
  const isSlow = seconds >= Math.min(slowSeconds, isStarting ? probeSeconds(probe) / 2 : Infinity);
  const listens = sockets?.listening.some((end) => end.port === port);
  const failures = (await evidence.warningsOf(pod)).filter(
    (event) => /^(Startup|Readiness) probe/.test(event.message ?? "") && lastSeen(event) >= Date.parse(startedAt ?? ""),
  );
  // A sidecar reports a refused connection as 500.
  const isRefused = (message: string) =>
    message.includes("refused") ||
    (hasSidecar(pod) && message.includes("statuscode: 500") && (probe?.httpGet === undefined || listens !== true));
  let [failure] = failures
    .filter(({ involvedObject }) => involvedObject.fieldPath?.endsWith(`{${name}}`) !== false)
    .map(({ message = "" }) => message)
    .filter((message) => !isRefused(message));
  // The sidecar's 500 may be from before the port was open.
  const isDoubtful = hasSidecar(pod) && failure?.includes("statuscode: 500") === true;
  // The kubelet drops a pod's events after the first 25, which a late listener has used up.
  if ((failure === undefined || isDoubtful) && listens === true && port !== undefined && probe?.httpGet !== undefined) {
    const code = await evidence.probeAnswer(pod, port, probe.httpGet);
    if (code !== undefined) failure = code >= 400 ? `statuscode: ${code}` : undefined;
  }
  // Many servers answer 503, or slowly, until they have started.
  if (failure !== undefined && (isSlow || !isStarting || /statuscode: 4|HTTP response to HTTPS/.test(failure))) {
    const text = failedProbe(subject, container, failure, probe);
    const mayForward = hasSidecar(pod) && /statuscode: (426|502)/.test(failure);
    return { id: "probe", state: "fails its probe", text, ...(mayForward && { hints: [reverseProxyFix] }) };
  }
  if (!isSlow || port === undefined || listens === true) return undefined;
  if (!isStarting)
    return { id: "closed", state: "not listening", text: `does not listen on port ${port}; see its log` };
  const allowed = `after ${seconds} s of ${probeSeconds(probe)}`;
  const longer = `if it needs longer, raise ${startupSetting(subject)}`;
  const text =
    sockets === undefined
      ? `accepts no connection at port ${port} ${allowed}; it must listen on 0.0.0.0, at ${settingOf(subject, "port", "the port of its probes")}; ${longer}`
      : `does not listen on port ${port} yet, ${allowed}; ${longer}`;
  return { id: "slow", state: "starts slowly", text };
}

function portOf(container: LiveContainer | undefined, probe: LiveProbe | undefined): number | undefined {
  const { port } = probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc ?? {};
  return typeof port === "string" ? container?.ports?.find(({ name }) => name === port)?.containerPort : port;
}

function wrongListener(
  subject: Subject,
  container: LiveContainer | undefined,
  port: number,
  { listening }: Sockets,
): Cause | undefined {
  const [local, ...atPort] = listening.filter((end) => end.port === port);
  if (local !== undefined) {
    const text = `listens on ${showEnd(local)}, which only its own pod can reach; make it listen on 0.0.0.0`;
    return [local, ...atPort].every(isLoopback) ? { id: "loopback", state: "wrong address", text } : undefined;
  }
  const declared = (container?.ports ?? []).map(({ containerPort }) => containerPort);
  const others = listening.filter((end) => !declared.includes(end.port) && !isAuxiliary(end.port));
  const open = others.filter((end) => !isLoopback(end));
  const ports = [...new Set((open.length > 0 ? open : others).map((end) => String(end.port)))];
  const isMain = declared[0] === port;
  if (ports.length === 0 && (declared.includes(port) || !listening.some((end) => end.port === declared[0])))
    return undefined;
  const setting = settingOf(subject, isMain ? "port" : "probes.port", "the port of its probes");
  const found = ports.length > 0 ? ports : [String(declared[0])];
  const address = open.length === 0 && others.length > 0 ? ", and make it listen on 0.0.0.0" : "";
  const text = `listens on port ${list(found)}, but ${setting} is ${port}; set it to ${list(found, "or")}${address}`;
  return { id: "port", state: "wrong port", text };
}

/**
 * What a probe's failure means, with its fix.
 *
 * @param event the kubelet's message
 */
export function failedProbe(
  subject: Subject,
  container: LiveContainer | undefined,
  event: string,
  probe: LiveProbe | undefined = event.startsWith("Liveness") ? container?.livenessProbe : container?.startupProbe,
): string {
  const isLiveness = event.startsWith("Liveness");
  const path = probe?.httpGet?.path;
  const setting = settingOf(subject, isLiveness && path !== undefined ? "probes.livenessPath" : "probes", "its probes");
  const [, code] = /statuscode: (\d+)/.exec(event) ?? [];
  // Only a sidecar answers with a status for a probe that is not HTTP.
  if (code !== undefined && path === undefined) return `fails its probe; see its log, or correct ${setting}`;
  if (code?.startsWith("5")) return `answers ${code} at ${path}; see its log, or correct ${setting}`;
  if (code !== undefined)
    return `answers ${code} at ${path}; set ${setting} to a path that answers 200 without a login`;
  if (/deadline exceeded|timeout|timed out/i.test(event))
    return `does not answer its probe within ${probe?.timeoutSeconds ?? 1} s; raise ${settingOf(subject, "probes.timeoutSeconds", "timeoutSeconds of its probes")}, or its CPU`;
  if (event.includes("refused") && !isLiveness)
    return `did not listen on port ${portOf(container, probe)} within ${probeSeconds(probe)} s; check ${settingOf(subject, "port", "the port of its probes")}, or raise ${startupSetting(subject)}`;
  // The output of a command is not quoted, as it may have a secret.
  if (probe?.exec !== undefined) return `fails the command of its probe; see its log, or correct ${setting}`;
  const reason = event.replace(/^\w+ probe (failed|errored)[^:]*: /, "").trim();
  return `fails its probe${path === undefined ? "" : ` at ${path}`} (${reason}); see its log, or correct ${setting}`;
}
