import { addAbortListener } from "node:events";
import { NoResponseError } from "./kube-api/api-error.ts";
import { ApiClient, type ContainerName, type ObjectName } from "./kube-api/client.ts";
import { execPath, execProtocol, outputOf } from "./kube-api/exec.ts";
import { type Forward, forwardProtocol, listenFor } from "./kube-api/forward.ts";
import { type KubectlSettings, type RequestOptions, Transport } from "./kube-api/transport.ts";
import { openChannels } from "./kube-api/web-socket.ts";
import { KubectlProgram } from "./kubectl-program.ts";
import { forwardWithKubectl } from "./port-forward.ts";
import { interrupted, refuseIfInterrupted } from "./process.ts";

export type { KubectlSettings, RequestOptions };
export type { KubectlTarget } from "./kube-api/kubeconfig.ts";

export interface ExecOptions extends Pick<RequestOptions, "signal" | "evenIfInterrupted"> {
  readonly input?: string | undefined;
}

/** The client of one cluster. All cluster requests in this repository, and their error handling, go through it. */
export class KubectlClient extends ApiClient {
  readonly program: KubectlProgram;

  constructor(settings: KubectlSettings | Transport) {
    super(settings instanceof Transport ? settings : new Transport(settings));
    this.program = new KubectlProgram(this.transport);
  }

  /** Runs a command in a container, for as long as it takes, and returns its output. @throws ExecError if it fails */
  async exec(name: ContainerName, command: readonly string[], options: ExecOptions = {}): Promise<string> {
    const { input, signal, evenIfInterrupted = false } = options;
    const { path, container } = await this.locate(name, options);
    const end = new AbortController();
    using _interrupt = evenIfInterrupted ? undefined : addAbortListener(interrupted, () => end.abort());
    using _signal = signal && addAbortListener(signal, () => end.abort());
    try {
      const target = execPath(path, container, command, input !== undefined);
      const socket = await openChannels(this.transport, target, execProtocol, end.signal);
      if (socket === undefined) {
        const where = [name.name, ...(name.namespace ? ["-n", name.namespace] : []), "-c", container];
        const args = ["exec", ...(input === undefined ? [] : ["-i"]), ...where, "--", ...command];
        return await this.program.call(args, { input: input ?? "", signal, evenIfInterrupted });
      }
      using _end = addAbortListener(end.signal, () => socket.terminate());
      return await outputOf(socket, input);
    } catch (error) {
      if (!evenIfInterrupted) refuseIfInterrupted();
      throw signal?.aborted === true ? new NoResponseError("no answer in time") : error;
    }
  }

  /**
   * Forwards a free port of loopback to a pod.
   *
   * @param signal ends the forward, and with it all its connections
   * @param connections opened at once, as each takes three round trips. A server with one thread would wait for one that is not used.
   */
  async forward(
    pod: ObjectName & { readonly namespace: string },
    port: number,
    signal?: AbortSignal,
    connections: number = 1,
  ): Promise<Forward> {
    signal?.throwIfAborted();
    const { path } = await this.locate({ ...pod, container: "" });
    const dial = (until: AbortSignal) =>
      openChannels(this.transport, `${path}/portforward?ports=${port}`, forwardProtocol, until);
    const dials = await Promise.allSettled(Array.from({ length: connections }, () => dial(signal ?? interrupted)));
    const opened = dials.flatMap((each) => (each.status === "fulfilled" ? (each.value ?? []) : []));
    if (opened.length > 0) return listenFor(opened, dial, signal);
    for (const each of dials) if (each.status === "rejected") throw each.reason;
    return forwardWithKubectl(this.program, { namespace: pod.namespace, pod: pod.name, port }, undefined, signal);
  }
}
