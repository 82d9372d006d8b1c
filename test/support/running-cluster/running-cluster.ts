import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished, vi } from "vitest";
import { ensureInstalled } from "../commands/compile.ts";
import { useJumpingClock } from "../commands/jumping-clock.ts";
import {
  type ApiAnswer,
  type ApiHandler,
  type ApiRequest,
  forbidden,
  isWrite,
  notFound,
} from "../fake-api/requests.ts";
import { serveApi } from "../fake-api/server.ts";
import { callApi } from "./api-server.ts";
import { reconcile } from "./controllers.ts";
import { type Crashes, isReady, processOf, type PullSeconds } from "./kubelet.ts";
import { Store } from "./store.ts";

/**
 * The cluster of this test, whose workloads have pods and rollouts. These take time on a jumping clock, so the commands
 * must run in the test's process. A pod listens on its variable PORT, and answers with its variable STATUS: 200, 500 or 503.
 */
export class RunningCluster {
  store: Store = new Store();
  /** @default a pod crashes if it has the variable CRASH */
  crashes: Crashes = ({ env }) => "CRASH" in env;
  /** Whether the process of a Job never ends. @default none does */
  hangs: Crashes = () => false;
  /** @default every image is there */
  pullSeconds: PullSeconds = () => 0;
  /** Called after each request that changes the cluster. */
  onWrite: (() => void) | undefined;
  /** Gets each request first, and may answer it. */
  intercept: ((request: ApiRequest) => ApiAnswer | undefined) | undefined;
  /** The local ports that stand for those of Traefik's pod. @default it cannot be reached */
  traefikPorts: Readonly<Record<string, number>> = {};
  /** The local ports of the servers that stand for all pods, by their answer. */
  readonly #ports = new Map<string, number>();
  #reconciledAt = 0;

  /** @param serve makes its API reachable */
  static async start(serve: (handler: ApiHandler) => Promise<unknown> = serveApi): Promise<RunningCluster> {
    const cluster = new RunningCluster();
    for (const status of [200, 500, 503]) {
      const server = createServer(({ url }, response) => response.writeHead(url === "/healthz" ? 200 : status).end());
      await once(server.listen(0, "127.0.0.1"), "listening");
      onTestFinished(() => void server.close());
      cluster.#ports.set(String(status), (server.address() as AddressInfo).port);
    }
    await serve((request) => cluster.#respond(request));
    await ensureInstalled();
    useJumpingClock();
    return cluster;
  }

  /** Lets time pass until the pods no longer change. */
  settle(): void {
    const pods = () =>
      this.store
        .list("Pod")
        .map((pod) => [pod.metadata["uid"], isReady(pod), pod.metadata.deletionTimestamp])
        .join();
    for (let before; before !== pods(); this.#reconcile()) {
      before = pods();
      vi.advanceTimersByTime(20_000);
    }
  }

  #reconcile(): void {
    reconcile(this.store, this);
    this.#reconciledAt = Date.now();
  }

  #respond(request: ApiRequest): ApiAnswer {
    const intercepted = this.intercept?.(request);
    if (intercepted !== undefined) return intercepted;
    if (this.#reconciledAt !== Date.now()) this.#reconcile();
    if (request.verb === "portforward") return this.#forward(request);
    if (request.verb === "exec") return forbidden(request);
    const answer = callApi(this.store, request);
    if (isWrite(request)) {
      this.#reconcile();
      this.onWrite?.();
    }
    return answer;
  }

  #forward(request: ApiRequest): ApiAnswer {
    const [{ namespace, name = "" }, port] = [request, request.query.get("ports") ?? ""];
    if (name.startsWith("traefik")) return { port: this.traefikPorts[port] };
    const pod = this.store.get("Pod", namespace, name);
    if (pod === undefined) return notFound(request);
    const { PORT, STATUS = "200" } = (isReady(pod) && processOf(pod)?.env) || {};
    return { port: port === PORT ? this.#ports.get(STATUS) : undefined };
  }
}
