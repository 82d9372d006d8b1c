import { addAbortListener } from "node:events";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { fromHome } from "../../config/home-path.ts";
import { stateAccount } from "../../plan/enums/index.ts";
import { attempt } from "../../plan/util/index.ts";
import { type ApiServer, answeringServer } from "../api-address.ts";
import { Slots } from "../concurrency.ts";
import { interrupted, refuseIfInterrupted } from "../process.ts";
import { loginPrefix, repeatLogin } from "../ssh-login.ts";
import { ApiError, NoResponseError } from "./api-error.ts";
import { type Connection, countdown, type HttpRequest, type HttpResponse, NeedsKubectl } from "./connection.ts";
import { DirectConnection } from "./direct-connection.ts";
import { explain, Fault, socketFault, stackKubeconfig } from "./faults.ts";
import { passFence } from "./fence.ts";
import { type KubectlTarget, readContext } from "./kubeconfig.ts";
import { outageSeconds, outageWait } from "./outage-wait.ts";
import { ProxyConnection } from "./proxy-connection.ts";
import { failureOf, isOfApiServer, textOf, warningsOf } from "./responses.ts";
import { sharedRead } from "./shared-reads.ts";

export interface KubectlSettings {
  /** The program kubectl. */
  readonly path: string;
  readonly access: KubectlTarget;
  /** Directory of kubectl's discovery cache. @default the user's own */
  readonly cacheDir?: string;
  /** The cluster's name in messages. @default by its context or kubeconfig */
  readonly cluster?: string;
  /** Timeout of each request, and of its retries. @default 30, and 60 for the retries */
  readonly timeoutSeconds?: number;
}

export interface RequestOptions {
  /** Continues after Ctrl-C. */
  readonly evenIfInterrupted?: boolean | undefined;
  /** @default the client's */
  readonly timeoutSeconds?: number | undefined;
  /** Ends the request with a NoResponseError. */
  readonly signal?: AbortSignal | undefined;
  /** Whether the request is repeated after a transient error. @default all but a POST that the server may have seen */
  readonly idempotent?: boolean | undefined;
  /** Whether a GET is sent even if the current reading already has its response. @default false */
  readonly isFresh?: boolean | undefined;
  /** Gets the warnings of each response, also of a refusal. */
  readonly onWarning?: ((line: string) => void) | undefined;
}

/** What all clients of a cluster share in this process. */
export class ClusterLink {
  connection: Connection;
  /** That of objects without one. */
  readonly namespace: string;
  /** The API server's lists of versions and of resources, by their path. */
  readonly discovery: Map<string, Promise<unknown>> = new Map();
  /** API servers allow this many requests at once on a connection. */
  readonly slots: Slots = new Slots(100);
  /** Until when a refusal may mean that the API server is still starting. A command waits for that once, and not with each request. */
  startupEnds: number | undefined;

  constructor(connection: Connection, namespace: string) {
    this.connection = connection;
    this.namespace = namespace;
  }
}

const links = new Map<string, ClusterLink>();

/** Attempts until a cluster has responded once: behind its load balancer, it may not be running at all. */
const firstAttempts = 3;
/** An API server that starts forbids every request until it has read its roles, which takes less than this. */
const startupSeconds = 15;
const headers = { "user-agent": "quorum", accept: "application/json, */*" };

/** Errors of such a request are those of a node or a pod. */
const isForwarded = (path: string): boolean =>
  /^\/api\/v1\/(namespaces\/[^/]+\/)?\w+\/[^/]+\/(proxy\/|log\?)/.test(path);

/** Sends requests to one cluster, and repeats them during an outage, on another of its servers or with a new login. */
export class Transport {
  readonly settings: KubectlSettings;
  #server: ApiServer | undefined;
  #login: Promise<boolean> | undefined;
  #hasResponded = false;

  constructor(settings: KubectlSettings) {
    this.settings = settings;
  }

  /** The flags that select the cluster for the program kubectl. */
  flags(withServer: boolean): string[] {
    const server = withServer ? this.#server : undefined;
    const { access, cacheDir } = this.settings;
    return [
      ...(access.kubeconfig === undefined ? [] : ["--kubeconfig", fromHome(access.kubeconfig)]),
      ...(access.context === undefined ? [] : ["--context", access.context]),
      ...(cacheDir === undefined ? [] : ["--cache-dir", cacheDir]),
      ...(server === undefined ? [] : ["--server", server.url, "--tls-server-name", server.name]),
    ];
  }

  /** The link for the kubeconfig as it is now, to a server that answers. */
  async link(): Promise<ClusterLink> {
    await this.#chooseServer();
    const { key, endpoint, namespace, isBehindProxy } = readContext(this.settings.access);
    const chosen = this.#server && { server: this.#server.url, serverName: this.#server.name };
    const id = JSON.stringify([endpoint === undefined && this.settings.path, key, chosen]);
    const link =
      links.get(id) ??
      new ClusterLink(
        endpoint === undefined ? new ProxyConnection(isBehindProxy) : new DirectConnection({ ...endpoint, ...chosen }),
        namespace,
      );
    links.set(id, link);
    // The kubeconfig of an earlier client may have been a temporary file.
    if (link.connection instanceof ProxyConnection) link.connection.kubectl = [this.settings.path, ...this.flags(true)];
    return link;
  }

  /** A successful response, with its whole body. @throws ApiError, or an error that says what is wrong with the cluster */
  request(request: HttpRequest, options: RequestOptions = {}): Promise<HttpResponse & { readonly text: string }> {
    const sent = { ...request, headers: { ...request.headers, "accept-encoding": "gzip" } };
    const send = () => this.#repeat(sent, options, async (response) => ({ ...response, text: await textOf(response) }));
    // Such a request has its own end, or is part of a background task.
    const isOwn = options.signal !== undefined || options.evenIfInterrupted === true;
    if (request.method !== "GET" || isOwn || options.isFresh === true || isForwarded(request.path)) return send();
    const { kubeconfig, context } = this.settings.access;
    return sharedRead(JSON.stringify([kubeconfig, context, request.path]), send);
  }

  /** A successful response, whose body lasts until the server ends it or the caller destroys it. */
  stream(request: HttpRequest, options: RequestOptions): Promise<HttpResponse> {
    return this.#repeat(request, options, (response) => Promise.resolve(response));
  }

  /** The error that tells the user of a fault. */
  explain(fault: Fault): Error {
    const { kubeconfig = "" } = this.settings.access;
    // Only the hosts on this machine hand out the certificate of their administrator.
    const isOnServers =
      stackKubeconfig.test(kubeconfig) &&
      attempt(() => readFileSync(kubeconfig, "utf8"))?.includes("client-certificate-data") !== true;
    return explain(fault, this.#clusterName(), isOnServers);
  }

  async #repeat<Result>(
    request: HttpRequest,
    options: RequestOptions,
    read: (response: HttpResponse) => Promise<Result>,
  ): Promise<Result> {
    const { timeoutSeconds = this.settings.timeoutSeconds, idempotent } = options;
    const mayRepeat = (isUnsent: boolean) =>
      idempotent ?? (isUnsent || (request.method !== "POST" && !isForwarded(request.path)));
    const startedAt = performance.now();
    let [ends, outages, hasNewLogin] = [Infinity, 0, false];
    for (;;) {
      await passFence(request);
      const link = await this.link();
      const onSend = () => void (ends = Math.min(ends, performance.now() + (timeoutSeconds ?? outageSeconds) * 1000));
      const outcome = await link.slots.run(() => this.#try(link.connection, request, options, read, onSend));
      if (!(outcome instanceof Error)) return outcome;
      if (outcome instanceof NeedsKubectl) {
        if (!(link.connection instanceof ProxyConnection)) link.connection = new ProxyConnection(false);
        continue;
      }
      if (!(outcome instanceof Fault)) {
        if (!mayRepeat(true) || !mayBeStarting(outcome, outages > 0)) throw outcome;
        link.startupEnds ??= performance.now() + startupSeconds * 1000;
        if (performance.now() > Math.min(ends, link.startupEnds)) throw outcome;
      } else if (outcome.kind === "unreachable" || outcome.kind === "transient") {
        link.startupEnds = undefined;
        await this.#chooseServer(true);
        outages++;
        // Another server answers, however short the timeout, and also for a client that has had no response yet.
        if (outages < firstAttempts && mayRepeat(outcome.isUnsent) && (await this.link()) !== link) continue;
        const mayRecover = this.#hasResponded || (outcome.kind === "transient" && outages < firstAttempts);
        const isOutage = timeoutSeconds === undefined && !isForwarded(request.path);
        const waits = isOutage ? outageWait()?.noteFault(startedAt, outcome.message) : undefined;
        if (!mayRepeat(outcome.isUnsent) || !(waits ?? (mayRecover && performance.now() <= ends)))
          throw this.explain(outcome);
      } else {
        const isRefused = outcome.kind === "credentials";
        if (hasNewLogin || !(isRefused || outcome.message.includes("signed by unknown authority")))
          throw this.explain(outcome);
        hasNewLogin = true;
        // A login plugin runs again after a refusal.
        if (await this.#repeatLogin().then((isNew) => isNew || (isRefused && !this.#isGone()))) continue;
        throw this.explain(outcome);
      }
      await sleep(1000);
    }
  }

  /** One attempt. Resolves with an error that may be worth another, and throws any other. */
  async #try<Result>(
    connection: Connection,
    request: HttpRequest,
    { timeoutSeconds = this.settings.timeoutSeconds ?? 30, evenIfInterrupted, signal, onWarning }: RequestOptions,
    read: (response: HttpResponse) => Promise<Result>,
    onSend: () => void,
  ): Promise<Result | Fault | ApiError | NeedsKubectl> {
    const refuseIfEnded = () => {
      if (evenIfInterrupted !== true) refuseIfInterrupted();
      if (signal?.aborted === true) throw new NoResponseError("no answer in time");
    };
    refuseIfEnded();
    const end = new AbortController();
    const ended = new Promise<never>((_, reject) =>
      addAbortListener(end.signal, () => reject(new Fault("unreachable", "i/o timeout"))),
    );
    using _interrupt = evenIfInterrupted === true ? undefined : addAbortListener(interrupted, () => end.abort());
    using _signal = signal && addAbortListener(signal, () => end.abort());
    const exchange = async () => {
      await connection.prepare?.(interrupted.aborted ? end.signal : interrupted);
      onSend();
      using _timeout = countdown(timeoutSeconds, () => end.abort());
      const response = await connection.send({ ...request, headers: { ...headers, ...request.headers } }, end.signal);
      for (const line of warningsOf(response)) onWarning?.(line);
      const failed = (error: unknown) => Promise.reject(socketFault(error, undefined, false));
      if (response.status < 300) return { response, result: await read(response).catch(failed) };
      return {
        response,
        failure: failureOf(response, await textOf(response).catch(failed), isForwarded(request.path)),
      };
    };
    try {
      const outcome = await Promise.race([ended, exchange()]);
      if (outcome.failure instanceof Fault) return outcome.failure;
      this.#hasResponded = true;
      outageWait()?.noteResponse();
      if (outcome.failure === undefined) return outcome.result;
      if (outcome.failure.reason !== "NotServed" || isOfApiServer(outcome.response)) return outcome.failure;
      if (request.path === "/version")
        throw new NoResponseError(
          `${this.#clusterName()} answers 404 even for its version, so no API server is behind that address; check the server in the kubeconfig, and any gateway or proxy in front of it`,
        );
      // A gateway's 404 does not show that anything is missing. Every API server has a version, which tells them apart.
      const version = await this.#try(
        connection,
        { method: "GET", path: "/version" },
        { timeoutSeconds, evenIfInterrupted, signal },
        textOf,
        onSend,
      );
      return version instanceof Fault ? version : outcome.failure;
    } catch (error) {
      refuseIfEnded();
      if (error instanceof Fault || error instanceof NeedsKubectl) return error;
      throw error;
    }
  }

  #clusterName(): string {
    const { cluster, access } = this.settings;
    const source =
      access.context === undefined ? (access.kubeconfig ?? "the kubeconfig") : `context "${access.context}"`;
    return cluster ?? `the cluster of ${source}`;
  }

  /** Whether the kubeconfig was removed with its refused credential. */
  #isGone(): boolean {
    const { kubeconfig } = this.settings.access;
    return kubeconfig !== undefined && attempt(() => readFileSync(fromHome(kubeconfig))) === undefined;
  }

  /** Requests that fail together share one new login. */
  async #repeatLogin(): Promise<boolean> {
    const { kubeconfig, context } = this.settings.access;
    return kubeconfig !== undefined && context === undefined && (this.#login ??= repeatLogin(kubeconfig));
  }

  /** Only the clusters that quorum has created are selected without a context. */
  async #chooseServer(isStale = false): Promise<void> {
    const { kubeconfig, context } = this.settings.access;
    if (kubeconfig !== undefined && context === undefined)
      this.#server = await answeringServer(fromHome(kubeconfig), isStale);
  }
}

/** Whether a missing permission suggests that the API server is starting: it was just down, or it refuses an administrator. */
function mayBeStarting(error: Error, wasDown: boolean): boolean {
  const refusal = error instanceof ApiError && error.reason === "Forbidden" ? error.status.message : undefined;
  const [, user] = /forbidden: User "([^"]+)" cannot /.exec(refusal ?? "") ?? [];
  const administrators = ["kubernetes-admin", `system:serviceaccount:kube-system:${stateAccount}`];
  return user !== undefined && (wasDown || administrators.includes(user) || user.startsWith(loginPrefix));
}
