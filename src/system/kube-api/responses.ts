import { buffer } from "node:stream/consumers";
import { attempt, isMapping, parseJson } from "../../plan/util/index.ts";
import { maskSecrets } from "../secret-values.ts";
import { ApiError, type Status } from "./api-error.ts";
import type { HttpResponse } from "./connection.ts";
import { Fault, kubectlFault, ofOtherServers } from "./faults.ts";

export async function textOf({ headers, body }: HttpResponse): Promise<string> {
  const bytes = await buffer(body);
  const isPacked = headers["content-encoding"] === "gzip";
  return (isPacked ? process.getBuiltinModule("node:zlib").gunzipSync(bytes) : bytes).toString();
}

/** The warnings of a response, as kubectl prints them. */
export const warningsOf = ({ headers }: HttpResponse): string[] =>
  [
    ...Buffer.from(String(headers.warning ?? ""), "latin1")
      .toString()
      .matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g),
  ].map(([, text = ""]) => `Warning: ${text.replace(/\\(.)/g, "$1")}`);

/** Only an API server numbers its responses for its audit log. */
export const isOfApiServer = ({ headers }: Pick<HttpResponse, "headers">): boolean => "audit-id" in headers;

const reasons: Readonly<Record<number, string>> = { 400: "BadRequest", 403: "Forbidden", 404: "NotFound" };

/**
 * Why a request has failed: a refusal of the API server, or a fault on the way to it or of its own.
 *
 * @param isForwarded whether the API server passes the request on to a pod or a node, whose errors are none of the cluster
 */
export function failureOf(
  response: Pick<HttpResponse, "status" | "headers">,
  body: string,
  isForwarded: boolean,
): ApiError | Fault {
  const { status: code, headers } = response;
  const parsed = attempt(() => parseJson(body, "the API server's response"));
  const status = isMapping(parsed) && parsed["kind"] === "Status" ? (parsed as Status) : undefined;
  if (code === 401 && (status !== undefined || !isForwarded)) return new Fault("credentials", "", { isUnsent: true });
  if (code === 429 && !isForwarded) return new Fault("transient", "too many requests", { isUnsent: true });
  const text = status?.message ?? body.trim();
  // The target of a redirect can have a secret in its address, and the page of a gateway says little.
  const said = code >= 400 && text !== "" && !text.startsWith("<") ? text.slice(0, 8000) : `status ${code}`;
  if (code >= 500 && !isForwarded && !ofOtherServers.test(text)) {
    const fault = kubectlFault(text);
    if (fault?.kind === "transient" || fault?.kind === "unreachable") return new Fault("transient", fault.message);
    // Without these signs, the API server itself reports that another one, such as that of metrics, is down.
    const isOwn = "retry-after" in headers || (status === undefined && !(code === 503 && isOfApiServer(response)));
    if (isOwn || /Timeout$/.test(status?.reason ?? "") || (code === 503 && status !== undefined))
      return new Fault("transient", maskSecrets(said.replace(/\n.*/s, "").slice(0, 200)));
  }
  if (status !== undefined) return new ApiError({ ...status, code });
  const message = code === 404 ? "the server could not find the requested resource" : said;
  const advice = code < 400 ? "; a redirect is not followed, so set its target as the server in the kubeconfig" : "";
  return new ApiError({ code, reason: reasons[code], message: message + advice });
}
