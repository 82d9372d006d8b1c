import { Readable } from "node:stream";
import { present } from "../../../src/plan/util/index.ts";
import type { HttpResponse } from "../../../src/system/kube-api/connection.ts";
import type { ApiAnswer } from "./requests.ts";

export const textOf = ({ body = "" }: ApiAnswer): string => (typeof body === "string" ? body : JSON.stringify(body));

export const headersOf = ({ body, headers, isOfGateway }: ApiAnswer): Record<string, string> =>
  present({
    ...(isOfGateway !== true && { "audit-id": "1" }),
    "content-type": typeof body === "string" ? "text/plain" : "application/json",
    ...headers,
  });

export function responseOf(answer: ApiAnswer): HttpResponse {
  async function* parts() {
    if (answer.lines === undefined) yield Buffer.from(textOf(answer));
    else for await (const line of answer.lines) yield Buffer.from(`${line}\n`);
  }
  return {
    status: answer.code ?? 200,
    headers: headersOf(answer),
    body: Readable.from(parts(), { objectMode: false }),
  };
}
