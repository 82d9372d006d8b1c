import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

export interface Answer {
  readonly client: string;
  /** 0 if no complete response came. */
  readonly status: number;
  /** The body, or the error. */
  readonly text: string;
  /** When it ended, in milliseconds since 1970. */
  readonly time: number;
}

const mostRequests = 20_000;
const mostMilliseconds = 2 * 3_600_000;

/** Clients of test/fixtures/django-shop. None repeats a request, not even one on a kept connection that was closed. */
export class Shoppers {
  readonly answers: Answer[] = [];
  /** The orders that the shop has acknowledged. Each has an upload that contains its name. */
  readonly orders: string[] = [];
  readonly #url: string;
  #clients: Promise<void>[] = [];
  #end = 0;
  #ordersSent = 0;

  constructor(url: string) {
    this.#url = url;
  }

  start(): void {
    this.#end = Date.now() + mostMilliseconds;
    const [reader, buyer] = [new Agent({ keepAlive: true }), new Agent({ keepAlive: true })];
    this.#clients = [
      this.#repeat(250, () => this.ask("/", "new connections")),
      this.#repeat(250, () => this.ask("/", "keep-alive", reader)).finally(() => reader.destroy()),
      this.#repeat(1000, () => this.order(buyer)).finally(() => buyer.destroy()),
      this.#repeat(250, () => this.ask("/slow", "slow")),
    ];
  }

  async stop(): Promise<void> {
    this.#end = 0;
    await Promise.all(this.#clients);
  }

  async order(agent?: Agent): Promise<void> {
    const name = `order-${++this.#ordersSent}`;
    const form = ["--part", `Content-Disposition: form-data; name="upload"; filename="${name}"`, "", name, "--part--"];
    if ((await this.ask("/orders", "uploads", agent, form.join("\r\n"))).status === 200) this.orders.push(name);
  }

  async ask(path: string, client = "test", agent: Agent | false = false, form?: string): Promise<Answer> {
    const post = { method: "POST", headers: { "content-type": "multipart/form-data; boundary=part" } };
    let outcome: Pick<Answer, "status" | "text">;
    try {
      const options = { agent, signal: AbortSignal.timeout(120_000), ...(form !== undefined && post) };
      const [response] = (await once(request(this.#url + path, options).end(form), "response")) as [IncomingMessage];
      outcome = { status: response.statusCode ?? 0, text: await text(response) };
    } catch (error) {
      outcome = { status: 0, text: (error as Error).message };
    }
    const answer = { client, ...outcome, time: Date.now() };
    this.answers.push(answer);
    return answer;
  }

  async #repeat(milliseconds: number, send: () => Promise<unknown>): Promise<void> {
    for (let sent = 0; sent < mostRequests && Date.now() < this.#end; sent++)
      await Promise.all([send(), sleep(milliseconds)]);
  }
}
