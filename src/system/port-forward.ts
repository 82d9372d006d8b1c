import { withoutKubeconfig } from "../plan/util/index.ts";
import type { Forward } from "./kube-api/forward.ts";
import type { KubectlProgram } from "./kubectl-program.ts";

export type ForwardTarget = { readonly namespace: string; readonly port: number } & (
  { readonly service: string } | { readonly pod: string }
);

const connectSeconds = 15;

/**
 * Forwards a port with kubectl, which carries all connections of a browser on one of its own.
 *
 * @param localPort on loopback. @default any free one
 * @param signal ends the forward, and with it all its connections
 * @throws with kubectl's message
 */
export function forwardWithKubectl(
  kubectl: KubectlProgram,
  target: ForwardTarget,
  localPort?: number,
  signal?: AbortSignal,
): Promise<Forward> {
  signal?.throwIfAborted();
  const { namespace, port } = target;
  const ports = [
    "pod" in target ? `pod/${target.pod}` : `service/${target.service}`,
    `${localPort ?? ""}:${port}`,
    "--address",
    "127.0.0.1",
  ];
  const child = kubectl.start(["port-forward", "-n", namespace, ...ports]);
  return new Promise((resolve, reject) => {
    const output = { out: "", err: "", hasEnded: false };
    const fail = (error: Error) => {
      output.hasEnded = true;
      clearTimeout(timer);
      child.kill();
      reject(error);
    };
    const timer = setTimeout(() => fail(new Error(`no connection within ${connectSeconds} s`)), connectSeconds * 1000);
    // kubectl prints a line for each connection.
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      output.out = (output.out + text).slice(0, 1000);
      const local = /Forwarding from 127\.0\.0\.1:(\d+)/.exec(output.out)?.[1];
      if (local === undefined) return;
      clearTimeout(timer);
      resolve({ port: Number(local), hasEnded: () => output.hasEnded, [Symbol.dispose]: () => void child.kill() });
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => (output.err = (output.err + text).slice(-2000)));
    signal?.addEventListener("abort", () => fail(new Error("no answer in time")));
    child.once("error", fail);
    child.once("close", () => fail(new Error(withoutKubeconfig(output.err).trim() || "kubectl port-forward exited")));
  });
}
