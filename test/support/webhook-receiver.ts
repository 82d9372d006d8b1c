import { eventually } from "../e2e/support/quorum.ts";

/** The requests that a hook received, in order. */
export interface ReceivedRequest {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly path: string;
  readonly authorization?: string;
  readonly body: Message;
}

/** Alertmanager's webhook payload. */
export interface Message {
  readonly status: "firing" | "resolved";
  readonly receiver: string;
  readonly commonLabels: Readonly<Record<string, string>>;
  readonly alerts: readonly {
    readonly status: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
  }[];
}

const program = `
import { createServer } from "node:http";
const got = [];
createServer((request, response) => {
  let text = "";
  request.on("data", (part) => (text += part));
  request.on("end", () => {
    const { url: path, headers: { authorization } } = request;
    if (request.method === "POST") got.push({ at: Date.now(), path, authorization, body: JSON.parse(text) });
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify(path === "/got" ? got : {}));
  });
}).listen(8080);
`;

/** A service that stores all POST requests, and returns them at `/got`. */
export function webhookService(port: number) {
  return {
    image: "node",
    role: "hook",
    replicas: 1,
    scrape: false,
    traces: false,
    expose: { port },
    // The image runs Node without a program; this one is preloaded, and keeps running.
    env: { NODE_OPTIONS: "--import=/etc/hook/hook.mjs" },
    config: { "hook.mjs": program },
    resources: { cpuMillis: 10, cpuLimitMillis: 500, memoryMiB: 96 },
  };
}

export async function receivedRequests(port: number): Promise<ReceivedRequest[]> {
  return (await (await fetch(`http://localhost:${port}/got`)).json()) as ReceivedRequest[];
}

/** The notifications that a hook received about an alert of a service. */
export async function messagesOn(port: number, alertname: string, service: string): Promise<Message[]> {
  return (await receivedRequests(port))
    .filter(({ path }) => path === "/alerts")
    .map(({ body }) => body)
    .filter(({ commonLabels }) => commonLabels["alertname"] === alertname && commonLabels["service"] === service);
}

/** Waits until this many notifications have arrived. */
export async function waitForNotifications(
  port: number,
  [alertname, service]: readonly [string, string],
  count: number,
  seconds: number,
): Promise<Message[]> {
  return eventually(`message ${count} on ${alertname} of ${service}`, seconds, async () => {
    const messages = await messagesOn(port, alertname, service);
    return messages.length >= count ? messages : undefined;
  });
}
