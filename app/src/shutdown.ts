import type { Server } from "node:http";
import { Server as Listener } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { FastifyInstance } from "fastify";
import type { Lifecycle } from "./server.ts";
import type { Settings } from "./settings.ts";

/** Time for requests on connections that were accepted just before the listener closed. */
const QUIET_MILLISECONDS = 250;

/**
 * Shuts the process down on SIGTERM without failed requests: it becomes unready and keeps serving until EndpointSlices and
 * load balancers have removed this replica, then closes the listener, completes requests in flight and exits with 0. SIGINT skips the
 * delay. Another signal ends the current wait. The exit code is 1 if requests were aborted.
 *
 * @param finish runs last, within the timeout of the requests
 */
export function exitOnSignal(
  app: FastifyInstance,
  lifecycle: Lifecycle,
  settings: Settings,
  finish: () => Promise<void> | undefined,
): void {
  const requests = new RequestsInFlight(app.server);
  let wait = new AbortController();

  async function pause(seconds: number): Promise<void> {
    wait = new AbortController();
    // Rejects only if a signal ends the wait.
    await sleep(seconds * 1000, undefined, { signal: wait.signal }).catch(() => undefined);
  }

  async function close(): Promise<void> {
    // Only the listener: in Node 26, the HTTP server's close also ends a connection whose first request is on its way.
    const closed = new Promise((resolve) => Listener.prototype.close.call(app.server, resolve));
    // Connections without any request would keep the server open.
    await Promise.race([closed, requests.ended()]);
    app.server.closeAllConnections();
    await app.close();
  }

  async function shutDown(signal: NodeJS.Signals): Promise<void> {
    const delaySeconds = signal === "SIGTERM" ? settings.shutdownDelaySeconds : 0;
    lifecycle.draining = true;
    app.log.info({ signal, delaySeconds }, "draining: not ready, still serving");
    await pause(delaySeconds);

    app.log.info({ requestsInFlight: requests.count }, "closing: no new connections");
    const timedOut = pause(settings.shutdownTimeoutSeconds).then(() => true);
    if (await Promise.race([close().then(() => false), timedOut])) {
      app.log.error(
        { requestsInFlight: requests.count, shutdownTimeoutSeconds: settings.shutdownTimeoutSeconds },
        "closed: requests were cut off; raise SHUTDOWN_TIMEOUT_SECONDS if they need longer",
      );
      process.exit(1);
    }
    app.log.info("closed: all requests ended");
    await Promise.race([finish(), timedOut]);
    process.exit(0);
  }

  function onSignal(signal: NodeJS.Signals): void {
    if (lifecycle.draining) wait.abort();
    else void shutDown(signal);
  }
  process.on("SIGTERM", onSignal);
  process.on("SIGINT", onSignal);
}

class RequestsInFlight {
  count = 0;
  #onNone: (() => void) | undefined;

  constructor(server: Server) {
    server.on("request", (_request, response) => {
      this.count += 1;
      response.once("close", () => {
        this.count -= 1;
        if (this.count === 0) this.#onNone?.();
      });
    });
  }

  /** Resolves when no request has been in flight for a moment. */
  async ended(): Promise<void> {
    do {
      if (this.count > 0) await new Promise<void>((resolve) => (this.#onNone = resolve));
      await sleep(QUIET_MILLISECONDS);
    } while (this.count > 0);
  }
}
