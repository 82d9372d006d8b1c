import { once } from "node:events";
import type { Config } from "../../config/parse.ts";
import { podSpecOf, statusOf } from "../../engine/kubernetes/live-fields.ts";
import { runLabel } from "../../engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { podGraceSeconds } from "../../plan/enums/index.ts";
import { attempt } from "../../plan/util/index.ts";
import { repeatDuring } from "../../system/concurrency.ts";
import { pause } from "../../system/process.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Run } from "../stack/run.ts";
import { membersOf } from "../pods/live-app.ts";

/** The longest rest of a grace period for which a deployment waits. */
const awaitedSeconds = 60;
/** The clocks of a node and the API server may differ, and a kubelet takes a moment to report. */
const marginSeconds = 5;
const reconnectMilliseconds = 5000;

/** An event of a watch of pods. */
export interface PodEvent {
  readonly type: string;
  readonly object: KubeObject;
}

interface OldPod {
  readonly service: string;
  readonly graceSeconds: number;
  /** The end of its grace period, in milliseconds since the epoch. */
  readonly endsAt: number;
  readonly result: "running" | "ended" | "killed";
}

/** How the terminating pods of services end. Their status is deleted with them, so only a watch shows it. */
export class OldPods {
  readonly #services: Config["services"];
  readonly #pods = new Map<unknown, OldPod>();

  constructor(services: Config["services"]) {
    this.#services = services;
  }

  see({ type, object: pod }: PodEvent): void {
    const { uid, labels = {}, deletionTimestamp } = pod.metadata;
    const { app: service = "" } = labels;
    if (deletionTimestamp === undefined || !Object.hasOwn(this.#services, service) || runLabel in labels) return;
    const { terminationGracePeriodSeconds: graceSeconds = podGraceSeconds, containers } = podSpecOf(pod);
    // `dev` leaves pods that are meant to be killed.
    if (graceSeconds <= 1) return;
    // The kubelet's final deletion moves the timestamp back.
    const endsAt = this.#pods.get(uid)?.endsAt ?? Date.parse(String(deletionTimestamp));
    const { state } = statusOf(pod).containerStatuses?.find(({ name }) => name === containers[0]?.name) ?? {};
    const { exitCode, reason, finishedAt = "" } = state?.terminated ?? {};
    const isKilled = exitCode === 137 && reason === "Error" && Date.parse(finishedAt) >= endsAt - marginSeconds * 1000;
    const result = isKilled ? "killed" : type === "DELETED" || state?.running === undefined ? "ended" : "running";
    if (this.#pods.get(uid)?.result !== "killed") this.#pods.set(uid, { service, graceSeconds, endsAt, result });
  }

  /** Waiting for every server would delay each deployment, so only these count: services without a port, or with another grace period than the default. */
  #runningWorkers(now: number): OldPod[] {
    return [...this.#pods.values()].filter(({ service, result, endsAt }) => {
      const { port, gracePeriodSeconds } = this.#services[service] ?? {};
      const isWorker = port === undefined || gracePeriodSeconds !== podGraceSeconds;
      return result === "running" && isWorker && now < endsAt + 3 * marginSeconds * 1000;
    });
  }

  /** The services with an old pod that ends soon enough to wait for it. */
  awaited(now: number): string[] {
    const soon = this.#runningWorkers(now).filter(({ endsAt }) => endsAt - now <= awaitedSeconds * 1000);
    return [...new Set(soon.map(({ service }) => service))];
  }

  /** A line for each service with a pod that was killed, or that may still be. */
  lines(now: number): string[] {
    const key = (service: string) => `quorum:services.${service}.gracePeriodSeconds`;
    const killed = [...this.#pods.values()]
      .filter(({ result }) => result === "killed")
      .map(
        ({ service, graceSeconds }) =>
          `warning: an old pod of ${service} was killed after its grace period of ${graceSeconds} s, so any task or request in it was cut off; raise ${key(service)}, or make its process exit on SIGTERM`,
      );
    const running = [...Map.groupBy(this.#runningWorkers(now), ({ service }) => service).keys()].map(
      (service) => `an old pod of ${service} is still finishing, and is killed at the end of ${key(service)}`,
    );
    return [...new Set(killed), ...running];
  }
}

/** Follows the pods that a deployment replaces. When it is disposed, it says which were killed at the end of their grace period. */
export interface OldPodWatch extends AsyncDisposable {
  /** Waits for those that end soon. */
  awaitEnd(): Promise<void>;
}

/** Without access to pods it says nothing. */
export function watchOldPods({ stack, log }: Run): OldPodWatch {
  const config = stack.config();
  const namespaces = new Set(membersOf(config).flatMap(({ kind, namespace }) => (kind === "service" ? namespace : [])));
  const pods = new OldPods(config.services);
  const labels = `app in (${Object.keys(config.services).join()})`;
  const watched = new Set<string>();
  const end = new AbortController();
  const follow = async (events: AsyncIterable<PodEvent>) => {
    for await (const event of events) attempt(() => pods.see(event));
  };
  const connect = async () => {
    for (const namespace of [...namespaces].filter((each) => !watched.has(each))) {
      const { kubectl } = await openStackCluster(stack);
      watched.add(namespace);
      void follow(kubectl.watch("pods", { namespace, labels }, end.signal))
        .catch(() => undefined)
        .finally(() => watched.delete(namespace));
    }
  };
  const connecting = repeatDuring(() => once(end.signal, "abort"), connect, reconnectMilliseconds);
  const stop = async (): Promise<void> => {
    if (end.signal.aborted) return;
    end.abort();
    await connecting;
    for (const line of pods.lines(Date.now())) log(line);
  };
  const awaitEnd = async (): Promise<void> => {
    for (const service of pods.awaited(Date.now())) log(`waiting until the old pods of ${service} have ended`);
    const ends = Date.now() + (awaitedSeconds + 3 * marginSeconds) * 1000;
    while (watched.size > 0 && Date.now() < ends && pods.awaited(Date.now()).length > 0) await pause(250);
    await stop();
  };
  return { awaitEnd, [Symbol.asyncDispose]: stop };
}
