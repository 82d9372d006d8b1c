import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { ContainerName, LogQuery } from "../../system/kube-api/client.ts";
import { forwardPort } from "../../system/service-forward.ts";
import {
  isFailedRequest,
  isNodeFailure,
  type Kubectl,
  NoResponseError,
  type RequestOptions,
} from "../kubernetes/kubectl.ts";
import { type ContainerStatus, type LiveProbe, podSpecOf, specOf } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { Listings } from "./listings.ts";
import { logMask } from "./log-mask.ts";
import { readSockets, type Sockets } from "./sockets.ts";

/** Enough to find the error above a long stack trace. */
const logLines = 200;
/** The kubelet keeps this many bytes of a failed container's log in the pod's status. */
const messageBytes = 2048;

/** What the cluster tells about failing pods at one moment. Each part is read when it is first needed, and is empty without permission. */
export class Evidence extends Listings {
  readonly #kubectl: Kubectl;
  readonly #logs: Map<string, readonly string[]>;
  readonly #nodeSeconds: number;
  /** One answer shows that a node is up, even if a process in another pod is slow. */
  readonly #nodes = new Map<string, "answers" | "silent" | "skipped">();

  /**
   * @param logs the logs of ended containers that earlier diagnoses have read
   * @param nodeSeconds the longest wait for a node, which must not hold up the diagnosis of the pods on others
   */
  constructor(kubectl: Kubectl, logs = new Map<string, readonly string[]>(), nodeSeconds = 15) {
    super(kubectl);
    this.#kubectl = kubectl;
    this.#logs = logs;
    this.#nodeSeconds = nodeSeconds;
  }

  /** The nodes that have answered none of the requests to their pods. Kubernetes takes up to a minute to notice that. */
  get silentNodes(): string[] {
    return [...this.#nodes].flatMap(([name, state]) => (state === "silent" ? name : []));
  }

  /** Sends no request to the pods of these nodes. */
  skipNodes(names: Iterable<string>): void {
    for (const name of names) this.#nodes.set(name, "skipped");
  }

  /** The end of the log of a container's last completed run, without secrets. */
  async lastLog(pod: KubeObject, { name, state, lastState }: ContainerStatus): Promise<readonly string[]> {
    const { containerID, finishedAt, message = "" } = state?.terminated ?? lastState?.terminated ?? {};
    const key = [pod.metadata.name, name, containerID, finishedAt].join();
    const known = this.#logs.get(key);
    if (known !== undefined) return known;
    const previous = state?.terminated === undefined ? { previous: true } : {};
    const [mask, log = ""] = await Promise.all([logMask(this.#kubectl, pod), this.#log(pod, name, previous)]);
    // A line that is cut may begin in the middle of a secret.
    const kept = Buffer.byteLength(message) < messageBytes ? message : message.replace(/^.*/, "");
    const text = log.trim() === "" || log.startsWith("unable to retrieve container logs") ? kept : log;
    const lines = (mask?.(text) ?? "(the log is not shown, as you cannot read the Secrets to mask in it)")
      .split("\n")
      .filter((line) => line.trim() !== "");
    this.#logs.set(key, lines);
    return lines;
  }

  /** The end of a running container's log. Its secrets are not masked, so it must not be quoted. */
  async currentLog(pod: KubeObject, container: string): Promise<string> {
    return (await this.#log(pod, container)) ?? "";
  }

  /**
   * What a running container has logged in the last minutes, without secrets.
   *
   * @param isRelevant saves reading the Secrets for most logs, which are then returned empty
   */
  async recentLog(
    pod: KubeObject,
    container: string,
    isRelevant: (log: string) => boolean,
  ): Promise<readonly string[]> {
    const log = await this.#log(pod, container, { sinceSeconds: 300 });
    if (log === undefined || !isRelevant(log)) return [];
    return (await logMask(this.#kubectl, pod))?.(log).split("\n") ?? [];
  }

  /** The output of a script in a container; empty if its image has no shell, or exec is forbidden. */
  async shell(pod: KubeObject, container: string, script: string, args: readonly string[]): Promise<string> {
    const command = ["sh", "-c", script, "sh", ...args];
    return (await this.#exec(pod, container, command).catch(withoutAnswer)) ?? "";
  }

  /**
   * The TCP sockets of a pod.
   *
   * @returns undefined if its image has no `cat`, exec is forbidden, or they are the node's; `later` if its container has just ended, or its node is slow
   */
  async sockets(pod: KubeObject, container: string): Promise<Sockets | "later" | undefined> {
    if (podSpecOf(pod).hostNetwork === true) return undefined;
    const read = (...files: string[]) => this.#exec(pod, container, ["cat", ...files]);
    return (
      read("/proc/net/tcp", "/proc/net/tcp6")
        // A kernel without IPv6 has no tcp6.
        .catch((error: Error) => (error.message.includes("tcp6") ? read("/proc/net/tcp") : Promise.reject(error)))
        .then(
          readSockets,
          (error: Error) =>
            withoutAnswer(error) ?? (/"cat"|`cat`|forbidden|denied/i.test(error.message) ? undefined : "later"),
        )
    );
  }

  /** The status code that a pod gives to the request of a probe; undefined without an answer. */
  async probeAnswer(
    { metadata }: KubeObject,
    port: number,
    request: NonNullable<LiveProbe["httpGet"]>,
  ): Promise<number | undefined> {
    if (request.scheme === "HTTPS") return undefined;
    const headers = Object.fromEntries((request.httpHeaders ?? []).map(({ name, value }) => [name, value]));
    try {
      using forward = await forwardPort(this.#kubectl, {
        namespace: metadata.namespace ?? "default",
        pod: metadata.name,
        port,
      });
      const options = { host: "127.0.0.1", port: forward.port, path: request.path, headers, agent: false };
      const signal = AbortSignal.timeout(this.#nodeSeconds * 1000);
      const { get } = await import("node:http");
      const [response] = (await once(get({ ...options, signal }), "response")) as [IncomingMessage];
      return response.destroy().statusCode;
    } catch {
      return undefined;
    }
  }

  #log(pod: KubeObject, container: string, query: LogQuery = {}): Promise<string | undefined> {
    return this.#onPod(pod, container, (name, options) =>
      this.#kubectl.logs(name, { tailLines: logLines, ...query }, options),
    ).catch(withoutAnswer);
  }

  #exec(pod: KubeObject, container: string, command: readonly string[]): Promise<string> {
    return this.#onPod(pod, container, (name, { signal }) => this.#kubectl.exec(name, command, { signal }));
  }

  async #onPod(
    pod: KubeObject,
    container: string,
    request: (name: ContainerName, options: RequestOptions) => Promise<string>,
  ): Promise<string> {
    const { name, namespace = "default" } = pod.metadata;
    const { nodeName: node = "" } = specOf(pod);
    if ((this.#nodes.get(node) ?? "answers") !== "answers") throw new NoResponseError(`node ${node} does not answer`);
    const signal = AbortSignal.timeout(this.#nodeSeconds * 1000);
    try {
      const options = { timeoutSeconds: this.#nodeSeconds, idempotent: false, signal };
      const output = await request({ namespace, name, container }, options);
      this.#nodes.set(node, "answers");
      return output;
    } catch (error) {
      if (node !== "" && !this.#nodes.has(node) && (signal.aborted || isNodeFailure(error)))
        this.#nodes.set(node, "silent");
      throw error;
    }
  }
}

function withoutAnswer(error: unknown): undefined {
  if (isFailedRequest(error)) return undefined;
  throw error;
}
