import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished, vi } from "vitest";
import { ensureInstalled } from "../commands/compile.ts";
import { useJumpingClock } from "../commands/jumping-clock.ts";
import { serveProgram } from "../served-programs.ts";
import { json, type Response } from "../stored-cluster.ts";
import { callApi } from "./api-server.ts";
import { reconcile } from "./controllers.ts";
import { type Crashes, isReady, processOf, type PullSeconds } from "./kubelet.ts";
import { Store } from "./store.ts";

/**
 * A cluster behind the kubectl of this test, whose workloads have pods and rollouts. These take time on a jumping clock, so the commands
 * must run in the test's process. A pod listens on its variable PORT, and answers with its variable STATUS: 200, 500 or 503.
 */
export class RunningCluster {
  store: Store = new Store();
  /** @default a pod crashes if it has the variable CRASH */
  crashes: Crashes = ({ env }) => "CRASH" in env;
  /** @default every image is there */
  pullSeconds: PullSeconds = () => 0;
  /** Called after each call that changes the cluster. */
  onWrite: (() => void) | undefined;
  /** The local ports that stand for those of Traefik's Service. @default it cannot be reached */
  traefikPorts: Readonly<Record<string, number>> = {};
  /** The local ports of the servers that stand for all pods, by their answer. */
  readonly #ports = new Map<string, number>();
  #reconciledAt = 0;

  static async start(): Promise<RunningCluster> {
    const cluster = new RunningCluster();
    for (const status of [200, 500, 503]) {
      const server = createServer(({ url }, response) => response.writeHead(url === "/healthz" ? 200 : status).end());
      await once(server.listen(0, "127.0.0.1"), "listening");
      onTestFinished(() => void server.close());
      cluster.#ports.set(String(status), (server.address() as AddressInfo).port);
    }
    await serveProgram("kubectl", "-f -", (args, input) => cluster.#kubectl(args, input));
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
    reconcile(this.store, this.crashes, this.pullSeconds);
    this.#reconciledAt = Date.now();
  }

  #kubectl(all: readonly string[], input: string): Response {
    // Each flag before the verb has a value.
    const args = all.slice(all.findIndex((word, index) => index % 2 === 0 && !word.startsWith("--")));
    const [verb = ""] = args;
    if (this.#reconciledAt !== Date.now()) this.#reconcile();
    if (verb === "port-forward") return this.#forward(args);
    if (verb === "config" || verb === "auth") return json({});
    if (verb === "logs" || args.includes("--watch")) return json(undefined);
    if (verb === "exec" || verb === "proxy") return { code: 1, text: "Error from server (Forbidden): forbidden\n" };
    const response = callApi(this.store, args, input);
    if (verb !== "get" && !args.includes("--dry-run=server")) {
      this.#reconcile();
      this.onWrite?.();
    }
    return response;
  }

  #forward([, , namespace, target = "", ports]: readonly string[]): Response {
    const local = target === "service/traefik" ? this.traefikPorts[ports?.slice(1) ?? ""] : undefined;
    if (local !== undefined) return { code: 0, text: `Forwarding from 127.0.0.1:${local} -> 1\n`, keepsRunning: true };
    const pod = this.store.get("Pod", namespace, target.replace("pod/", ""));
    const { PORT, STATUS = "200" } = (pod && isReady(pod) && processOf(pod)?.env) || {};
    if (ports !== `:${PORT}`) return { code: 1, text: "error: lost connection to pod\n" };
    return { code: 0, text: `Forwarding from 127.0.0.1:${this.#ports.get(STATUS)} -> ${PORT}\n`, keepsRunning: true };
  }
}
