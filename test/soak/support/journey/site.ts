import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import { journeyDirectory } from "./progress.ts";
import type { Shop } from "./shop.ts";

/** A line of visitors.mjs. Times are milliseconds since 1970. */
interface Visit {
  readonly began: number;
  readonly ended: number;
  /** The name of the row that it writes; undefined for the first page. */
  readonly order?: string;
  /** 0 without a complete response. */
  readonly status: number;
  readonly text: string;
}

interface Period {
  readonly from: number;
  readonly until: number;
}

/** What the steps have said. It is stored, as a later process may continue the journey. */
interface Expectations {
  /** The text of the first page. */
  readonly release: string;
  /** Orders of these periods may be missing. */
  readonly losses: readonly Period[];
  /** When the last check began. */
  readonly checkedAt: number;
}

/** The requests that may fail: the orders, those for the first page, or both. */
type Outage = "database" | "pages" | "site";

const concerns = (outage: Outage, { order }: Visit): boolean =>
  outage === "site" || (outage === "pages") === (order === undefined);

const isDuring = ({ began, ended }: Visit, { from, until }: Period): boolean => ended >= from && began <= until;
const [visitsFile, runningFile, expectationsFile] = ["visits.jsonl", "visiting", "site.json"].map((name) =>
  join(journeyDirectory, name),
) as [string, string, string];

/** The shop as its visitors see it. */
export class Site {
  readonly #shop: Shop;
  readonly #url: string;
  readonly #caFile: string | undefined;
  readonly #outages: (Period & { readonly of: Outage })[] = [];
  #visitors: Promise<unknown> | undefined;
  /** The visits that earlier checks have seen. */
  #checkedVisits = 0;
  /** When the visitors began, while a failed step is repeated. That step may have left its outage behind. */
  #repeatedSince: number | undefined;

  constructor(shop: Shop, url: string, caFile?: string) {
    this.#shop = shop;
    this.#url = url;
    this.#caFile = caFile;
  }

  async startVisitors(isRepeated: boolean): Promise<void> {
    this.#repeatedSince = isRepeated ? Date.now() : undefined;
    const { losses, checkedAt } = this.#expectations();
    // A failed step may have restored a backup without saying so.
    this.#expect({ losses: [...losses, { from: checkedAt, until: Date.now() }] });
    this.#checkedVisits = this.#visits().length;
    writeFileSync(runningFile, "");
    const program = [process.execPath, join(import.meta.dirname, "visitors.mjs")];
    const words = [...program, this.#url, visitsFile, runningFile, this.#caFile ?? ""];
    this.#visitors = this.#shop.typed(words.map(shellQuote).join(" "));
    await vi.waitUntil(() => this.#visits().length > this.#checkedVisits, { timeout: 60_000, interval: 200 });
  }

  async stopVisitors(): Promise<void> {
    rmSync(runningFile, { force: true });
    await this.#visitors;
  }

  /** @throws unless the status is 200 */
  page(path = "/"): Promise<string> {
    const trust = this.#caFile === undefined ? "" : `--cacert ${this.#caFile}`;
    return this.#shop.typed(`curl -sS --fail-with-body --max-time 20 ${trust} ${shellQuote(this.#url + path)}`);
  }

  /** Says which release must serve at the end of this step. */
  expectRelease(release: string): void {
    this.#expect({ release });
  }

  /** Lets requests fail from the start of some work until they have succeeded for five seconds. */
  async withOutage<Result>(of: Outage, work: () => Promise<Result>): Promise<Result> {
    const from = this.#repeatedSince ?? Date.now();
    const result = await work();
    const ended = Date.now();
    const hasRecovered = (): void => {
      const visits = this.#visitsSince(ended).filter((visit) => concerns(of, visit));
      const recent = visits.filter((visit) => visit.ended > Date.now() - 5000);
      expect(recent.filter(({ status }) => status !== 200)).toEqual([]);
      expect(Date.now() - (visits[0]?.began ?? Infinity)).toBeGreaterThan(5000);
      expect(recent.length).toBeGreaterThan(3);
    };
    await vi.waitFor(hasRecovered, { timeout: 420_000, interval: 250 });
    this.#outages.push({ of, from, until: Date.now() });
    return result;
  }

  /** An outage that ends with the data of a backup. Only orders from the start of that backup on may be lost. */
  withRestore<Result>(of: Outage, backupBegan: number, work: () => Promise<Result>): Promise<Result> {
    return this.withOutage(of, async () => {
      const result = await work();
      this.#expect({ losses: [...this.#expectations().losses, { from: backupBegan, until: Date.now() }] });
      return result;
    });
  }

  /** Checks the answers since the last call, all acknowledged orders, and the release that serves. */
  async check(): Promise<void> {
    const checkedAt = Date.now();
    const { release, losses } = this.#expectations();
    await this.#checkAnswers(release);
    await this.#checkRows(losses);
    expect(await this.#shop.servingRelease(), "the release that status names").toBe(release);
    this.#expect({ checkedAt });
    this.#repeatedSince = undefined;
  }

  async #checkAnswers(release: string): Promise<void> {
    const began = Date.now();
    // A command ends while the old pods drain.
    const lastPages = () =>
      this.#visitsSince(Math.max(began, Date.now() - 2500)).flatMap(({ order, text }) => (order ? [] : text));
    await expect.poll(() => [...new Set(lastPages())], { timeout: 30_000, interval: 250 }).toEqual([release]);
    const isAcknowledged = ({ order, status }: Visit) => order !== undefined && status === 200;
    const { order } = await vi.waitUntil(() => this.#visitsSince(began).find(isAcknowledged), { timeout: 30_000 });
    await expect.poll(() => this.page(`/shipped?${order}`), { timeout: 30_000, interval: 500 }).toBe("1");
    const visits = this.#visits().slice(this.#checkedVisits);
    this.#checkedVisits += visits.length;
    const failed = visits.filter(({ status }) => status !== 200);
    console.log(`${failed.length} of ${visits.length} requests failed`);
    const isExcused = (visit: Visit): boolean =>
      this.#outages.some((outage) => isDuring(visit, outage) && concerns(outage.of, visit));
    const unexpected = failed
      .filter((visit) => !isExcused(visit))
      .map(({ began, order, status, text }) => `${new Date(began).toISOString()} ${order ?? "/"}: ${status} ${text}`);
    expect(unexpected, "failed requests").toEqual([]);
  }

  async #checkRows(losses: readonly Period[]): Promise<void> {
    const acknowledged = this.#visits().filter(
      (visit) => visit.order !== undefined && visit.status === 200 && !losses.some((loss) => isDuring(visit, loss)),
    );
    const rows = new Set(JSON.parse(await this.page("/orders")) as string[]);
    const lost = acknowledged.filter(({ order = "" }) => !rows.has(order));
    expect(acknowledged).not.toEqual([]);
    expect(
      lost.map(({ began }) => new Date(began).toISOString()),
      "the times of acknowledged orders without a row",
    ).toEqual([]);
  }

  #visits(): Visit[] {
    const lines = existsSync(visitsFile) ? readFileSync(visitsFile, "utf8").split("\n").slice(0, -1) : [];
    return lines.map((line) => JSON.parse(line) as Visit);
  }

  #visitsSince(time: number): Visit[] {
    return this.#visits().filter(({ began }) => began >= time);
  }

  #expectations(): Expectations {
    if (!existsSync(expectationsFile)) return { release: "first", losses: [], checkedAt: 0 };
    return JSON.parse(readFileSync(expectationsFile, "utf8")) as Expectations;
  }

  #expect(changes: Partial<Expectations>): void {
    writeFileSync(expectationsFile, JSON.stringify({ ...this.#expectations(), ...changes }));
  }
}
