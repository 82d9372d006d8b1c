import { type IncomingMessage, request as plainRequest } from "node:http";
import { request as secureRequest } from "node:https";
import { text as textOf } from "node:stream/consumers";
import { numberOf } from "../../plan/mesh/routes/index.ts";
import { parts } from "../../plan/catalog/index.ts";
import { parseJson, withoutKubeconfig } from "../../plan/util/index.ts";
import type { KubectlClient } from "../../system/kubectl.ts";
import { readObject } from "./cluster-reads.ts";

/** Location of Prometheus, and how its certificate is verified. */
export interface PrometheusEndpoint {
  readonly namespace: string;
  readonly tls: { readonly serverName: string; readonly secret: string } | undefined;
}

const responseMilliseconds = 15_000;

/**
 * Queries Prometheus for one number per expression, through the API server and the kubelet, so that no NetworkPolicy has to allow it.
 *
 * @throws if Prometheus is unreachable or rejects an expression
 */
export async function queryPrometheus(
  kubectl: KubectlClient,
  endpoint: PrometheusEndpoint,
  expressions: readonly string[],
): Promise<(number | undefined)[]> {
  const authority = endpoint.tls && (await readAuthority(kubectl, endpoint.namespace, endpoint.tls.secret));
  return withForward(kubectl, endpoint.namespace, (port) =>
    Promise.all(expressions.map(async (expression) => numberOf(await query(port, expression, endpoint, authority)))),
  );
}

async function readAuthority(kubectl: KubectlClient, namespace: string, name: string): Promise<string> {
  const secret = { apiVersion: "v1", kind: "Secret", name };
  const found = await readObject<{ readonly data?: Readonly<Record<string, string>> }>(kubectl, secret, namespace);
  const authority = found?.data?.["ca.crt"];
  if (authority === undefined) throw new Error(`Secret ${namespace}/${name} has no certificate of its CA`);
  return Buffer.from(authority, "base64").toString("utf8");
}

async function withForward<Result>(
  kubectl: KubectlClient,
  namespace: string,
  use: (port: number) => Promise<Result>,
): Promise<Result> {
  const target = ["service/prometheus", `:${parts.prometheus.port}`, "--address", "127.0.0.1"];
  const child = kubectl.start(["port-forward", "-n", namespace, ...target]);
  try {
    return await use(await forwardedPort(child));
  } finally {
    child.kill("SIGTERM");
  }
}

function forwardedPort(child: ReturnType<KubectlClient["start"]>): Promise<number> {
  return new Promise((resolve, reject) => {
    const output = { out: "", err: "" };
    const timer = setTimeout(
      () => reject(new Error(`no connection within ${responseMilliseconds / 1000} s`)),
      responseMilliseconds,
    );
    const end = (error: Error) => {
      clearTimeout(timer);
      reject(error);
    };
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      output.out += text;
      const port = /Forwarding from 127\.0\.0\.1:(\d+)/.exec(output.out)?.[1];
      if (port === undefined) return;
      clearTimeout(timer);
      resolve(Number(port));
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => (output.err += text));
    child.once("error", end);
    child.once("close", () => end(new Error(withoutKubeconfig(output.err).trim() || "kubectl port-forward exited")));
  });
}

async function query(
  port: number,
  expression: string,
  { tls }: PrometheusEndpoint,
  authority: string | undefined,
): Promise<unknown> {
  const path = `/api/v1/query?${new URLSearchParams({ query: expression }).toString()}`;
  const options = { host: "127.0.0.1", port, path, timeout: responseMilliseconds, agent: false as const };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const request =
      tls === undefined
        ? plainRequest(options)
        : secureRequest({ ...options, servername: tls.serverName, ...(authority !== undefined && { ca: authority }) });
    request.once("timeout", () => request.destroy(new Error(`no answer within ${responseMilliseconds / 1000} s`)));
    request.once("error", reject);
    request.once("response", resolve).end();
  });
  const body = await textOf(response);
  if (response.statusCode !== 200) throw new Error(`it answered ${response.statusCode ?? 0}: ${body.slice(0, 200)}`);
  return parseJson(body, "Prometheus' answer");
}
