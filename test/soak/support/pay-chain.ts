import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { appImages, lonePrometheus, smallMesh } from "./small-sections.ts";
import { projectRoot } from "../../../src/system/paths.ts";

/** This machine's address as its local hosts see it: msgd runs there, outside the mesh and the cluster. */
export const outside = "10.210.0.1";
export const msgdPort = 9997;
/** msgd's entry in `quorum:mesh.external`. */
export const declared = { msgd: { address: outside, port: msgdPort, protocol: "http" } };
export const pay = "http://svca/pay";
export const notify = "http://svcb/notify";

export type Map = Readonly<Record<string, unknown>>;

/** A test's changes to the sample's configuration. */
export interface Wanted {
  readonly versions?: Map;
  /** Additional keys of svcb. */
  readonly svcb?: Map;
  readonly external?: Map;
  /** The requests that svca can send to svcb. @default `GET /notify` */
  readonly asked?: Map;
  /** Keys of quorum:monitoring, on top of a setup with only Prometheus. */
  readonly monitoring?: Map;
}

export const half = { "v0.1": { weight: 50 }, "v0.2": { weight: 50 } };

/** The sections of a stack with the payment sample in a mesh: front calls svca, svca calls svcb, svcb calls msgd; stranger has no calls. */
export function paySections({ versions = half, svcb = {}, external, asked, monitoring }: Wanted = {}): Map {
  // Requests come from a second Node.js process in the same container.
  const common = { image: "app", replicas: 1, resources: { cpuMillis: 10, memoryMiB: 96, memoryLimitMiB: 192 } };
  return {
    images: appImages,
    storage: { provisioner: "local-path", retain: false },
    services: {
      front: { ...common, role: "web", calls: ["svca"] },
      stranger: { ...common, role: "web" },
      svca: {
        ...common,
        role: "svca",
        servicePort: 80,
        calls: [{ service: "svcb", ...(asked ?? { methods: ["GET"], paths: ["/notify"] }) }],
      },
      svcb: {
        ...common,
        role: "svcb",
        servicePort: 80,
        env: { SEND_URL: `http://${outside}:${msgdPort}` },
        calls: external === undefined ? [] : ["msgd"],
        versions,
        ...svcb,
      },
    },
    jobs: {},
    mesh: { ...smallMesh, ...(external && { external }) },
    monitoring: { ...lonePrometheus, ...monitoring },
  };
}

/** Options for sending requests from a pod. */
export interface How {
  /** The maximum number of requests. @default 1 */
  readonly count?: number;
  /** The time after which no new request is started. @default 60 */
  readonly seconds?: number;
  /** Concurrent requests. @default 1 */
  readonly width?: number;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** The outcomes of one run's requests (status and versions, or the error), each with its count. */
export interface Asked {
  readonly seen: Readonly<Record<string, number>>;
  /** When the last request of each kind started, in milliseconds since 1970. */
  readonly last: Readonly<Record<string, number>>;
  /** How long the slowest of each kind took. */
  readonly slowest: Readonly<Record<string, number>>;
  /** The median duration of each kind. */
  readonly median: Readonly<Record<string, number>>;
}

/** Sends requests from inside a pod, for a number of requests or a duration. */
const asker = `
const [url, how] = process.argv.slice(1);
const { count, seconds, width, method, headers } = JSON.parse(how);
const took = {}, last = {}; let begun = 0;
const end = Date.now() + seconds * 1000;
const versions = (body) => { try { const found = []; for (let at = JSON.parse(body); at; at = at.next) found.push(at.version ?? at.error); return found.join(" "); } catch { return body; } };
await Promise.all(Array.from({ length: width }, async () => {
  while (begun < count && Date.now() < end) {
    begun++; const at = Date.now(); let key;
    try { const answer = await fetch(url, { method, headers, signal: AbortSignal.timeout(20_000) }); key = answer.status + " " + versions(await answer.text()); }
    catch (error) { key = "error " + (error.cause?.code ?? error.message); }
    key = key.replaceAll(/[0-9a-f]{8}-[0-9a-f-]{27}/g, "ID").slice(0, 200);
    (took[key] ??= []).push(Date.now() - at); last[key] = at;
  }
}));
const each = (what) => Object.fromEntries(Object.entries(took).map(([key, all]) => [key, what(all)]));
console.log(JSON.stringify({ seen: each((all) => all.length), last, slowest: each((all) => Math.max(...all)), median: each((all) => all.toSorted((a, b) => a - b)[all.length >> 1]) }));`;

/** The sum of the app's counters: calls by route, without probes and scrapes. */
const counter = `
const text = await (await fetch("http://127.0.0.1:8080/metrics")).text();
console.log(text.split("\\n").filter((line) => line.startsWith("application_api{") && line.includes(process.argv[1] ?? "")).reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0));`;

/** Requests through the sample's services on a dedicated cluster. */
export class PayChain {
  readonly #own: Pick<OwnHosts, "kubectl">;

  constructor(own: Pick<OwnHosts, "kubectl">) {
    this.#own = own;
  }

  /** @param from a service, or `service/workload` for a specific version */
  async ask(from: string, url: string, how: How = {}): Promise<Asked> {
    const whole = { count: 1, seconds: 60, width: 1, method: "GET", headers: {}, ...how };
    return JSON.parse(await this.#node(from, asker, [url, JSON.stringify(whole)])) as Asked;
  }

  /** The outcome of one request. */
  async one(from: string, url: string, how: How = {}): Promise<string> {
    return Object.keys((await this.ask(from, url, { ...how, count: 1 })).seen)[0] ?? "nothing";
  }

  /** The requests that the pod of a service or version has received, by its own count. */
  async received(from: string, route = ""): Promise<number> {
    return Number(await this.#node(from, counter, [route]));
  }

  async #node(from: string, script: string, args: readonly string[]): Promise<string> {
    const [app = "", workload = app] = from.split("/");
    const node = ["node", "--input-type=module", "--eval", script, "--", ...args];
    return this.#own.kubectl(["exec", "-n", "apps", `deploy/${workload}`, "-c", app, "--", ...node]);
  }
}

/** How often responses of a kind were seen. */
export function times(seen: Readonly<Record<string, number>>, kind: RegExp): number {
  return Object.entries(seen).reduce((sum, [key, often]) => sum + (kind.test(key) ? often : 0), 0);
}

/** The sample's msgd: a process on this machine, where the local hosts' bridge must already exist. */
export class Msgd {
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  #output = "";

  private constructor(child: ChildProcess) {
    this.#child = child;
    this.#closed = once(child, "close");
    child.stderr?.setEncoding("utf8").on("data", (text: string) => (this.#output += text));
  }

  /**
   * Starts it, and waits until it responds.
   * @throws with its output if it exits instead
   */
  static async start(): Promise<Msgd> {
    const msgd = new Msgd(
      spawn(process.execPath, [join(projectRoot, "app/src/main.ts"), "msgd"], {
        env: {
          PATH: process.env["PATH"],
          HOST: outside,
          PORT: String(msgdPort),
          LOG_LEVEL: "warn",
        },
        stdio: ["ignore", "ignore", "pipe"],
      }),
    );
    const answers = eventually("msgd answers", 30, async () =>
      (await fetch(`http://${outside}:${msgdPort}/health`)).ok ? true : undefined,
    );
    const ended = msgd.#closed.then(() => Promise.reject(new Error(`msgd has ended\n${msgd.#output}`)));
    ended.catch(() => undefined);
    await Promise.race([answers, ended]);
    return msgd;
  }

  async end(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#closed;
  }
}
