import { randomUUID } from "node:crypto";
import { cpSync, existsSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, vi } from "vitest";
import type { StatusReport } from "../../../../src/cli/app/status-report.ts";
import type { Release } from "../../../../src/operations/records/release.ts";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import { packageRoot } from "../../../../src/system/paths.ts";
import { withKeys } from "../../../e2e/support/rented/prod-stack.ts";
import { SmallShop } from "../../../e2e/support/rented/small-shop.ts";
import { packageArchive } from "../../../support/package-archive.ts";
import { journeyDirectory } from "./progress.ts";

export const databasePassword = "password-of-the-test-shop";
export const paymentKey = "key-of-no-bank";

/** The secrets in the stack file of `init`. */
export const secretKeys: readonly string[] = [
  ...["services.web", "services.worker", "jobs.migrate"].flatMap((user) =>
    ["PAYMENT_KEY", "DB_PASSWORD"].map((name) => `${user}.secrets.env.${name}`),
  ),
  "services.db.secrets.env.POSTGRES_PASSWORD",
];

interface Snapshot {
  readonly tags?: readonly string[];
}

/** A command that runs beside the test. */
export interface Running {
  readonly pid: () => number;
  readonly output: () => string;
  /** Waits for a condition. @throws if the command ends first */
  readonly until: (holds: () => unknown) => Promise<void>;
  /** Signals its process group, as a terminal does. @returns its exit code */
  readonly signal: (name: "INT" | "KILL") => Promise<number>;
  readonly ended: Promise<number>;
}

/** A checkout of test/fixtures/journey-shop. Its commands use its stack unless they name another. */
export class Shop extends SmallShop {
  readonly stack: string;

  /** @param checkout its directory in that of the journey */
  constructor(checkout = "owner", name = "shop", stack = "prod") {
    super(name, join(journeyDirectory, checkout));
    this.stack = stack;
    this.env["PULUMI_STACK"] = stack;
  }

  override writeApp(): void {
    cpSync(join(packageRoot, "test/fixtures/journey-shop"), this.directory, { recursive: true });
    this.write({
      ".env": `DB_PASSWORD=${databasePassword}\nPAYMENT_KEY=${paymentKey}\n`,
      ".gitignore": ".env\n/node_modules\n",
    });
  }

  /** Installs this checkout's package in place of another. */
  async upgrade(): Promise<void> {
    await this.shell(`npm install -D ${await packageArchive()}`);
    await this.commit();
  }

  /** Commits the text of the first page. With "crashing", `web` does not start. @param migration a statement on each line */
  override async release(text: string, migration = ""): Promise<void> {
    this.write({ "app/release.txt": `${text}\n`, "app/migration.sql": migration });
    await this.commit();
  }

  override edit(values: Readonly<Record<string, unknown>>, stack: string = this.stack): void {
    const file = `Pulumi.${stack}.yaml`;
    this.write({ [file]: withKeys(this.read(file), values) });
  }

  /** Runs some work with changed keys of a stack file, and restores the file. */
  async withKeys<Result>(
    values: Readonly<Record<string, unknown>>,
    work: () => Promise<Result>,
    stack: string = this.stack,
  ): Promise<Result> {
    const file = `Pulumi.${stack}.yaml`;
    const text = this.read(file);
    this.edit(values, stack);
    return work().finally(() => this.write({ [file]: text }));
  }

  /** A clone that has only the committed files and the packages. It is deleted at the end of the step. */
  override async quickClone(): Promise<this> {
    await this.shell("git add --all && git diff --cached --quiet || git commit --quiet --message 'Add the records'");
    const clone = new (this.constructor as new (checkout: string) => this)(randomUUID().slice(0, 4));
    clone.env = { ...this.env };
    onTestFinished(() => clone.discard());
    await clone.shell(`git clone --quiet ${this.directory} . && cp -al ${this.directory}/node_modules .`);
    return clone;
  }

  /** Expects the exit code of some lines. @returns their output */
  async exits(code: number, lines: string): Promise<string> {
    const output = await this.shown(`set +e; (set -e; ${lines}\n); echo "exit code $?"`);
    expect(/exit code (\d+)\n$/.exec(output)?.[1], `${lines}\n${output}`).toBe(String(code));
    return output;
  }

  /** The document that a command of quorum prints with `--json`, whatever its exit code. */
  async json<Document>(command: string): Promise<Document> {
    const output = await this.typed(`npx quorum ${command} --json 2>../stderr || true`);
    return JSON.parse(output || expect.fail(`${command}: ${this.read("../stderr")}`)) as Document;
  }

  status(options = ""): Promise<StatusReport> {
    return this.json(`status ${options}`);
  }

  /** The releases, the latest first. */
  async history(options = ""): Promise<Release[]> {
    return (await this.json<{ releases: Release[] }>(`history ${options}`)).releases;
  }

  /** restic's snapshots of a volume. */
  async snapshots(volume: string): Promise<Snapshot[]> {
    return (await this.json<{ snapshots: Snapshot[] }[]>(`backup list ${volume}`)).flatMap(
      ({ snapshots }) => snapshots,
    );
  }

  /** The first page in the commit of the release that `status` names as serving. */
  async servingRelease(): Promise<string> {
    const [{ serving }, releases] = await Promise.all([this.status(), this.history()]);
    const { commit = "" } = releases.find(({ number }) => number === serving?.number) ?? expect.fail("none serves");
    return (await this.shell(`git show ${commit.replace("-dirty", "")}:app/release.txt`)).trim();
  }

  override async sql(statement: string, options = ""): Promise<string> {
    const psql = `psql -U postgres shop -v ON_ERROR_STOP=1 -qAt -c ${shellQuote(statement)}`;
    return (await this.typed(`npx quorum exec db ${options} -- ${psql}`)).trim();
  }

  /** Starts a command, which gets Ctrl-C at the end of the step. */
  start(command: string): Running {
    const file = join(dirname(this.directory), randomUUID());
    const output = (): string => (existsSync(file) ? readFileSync(file, "utf8") : "");
    let hasEnded = false;
    const line = command.replace(/^npx quorum/, "node_modules/.bin/quorum");
    const ended = this.typed(`set -m; ${line} >${file} 2>&1 & echo $! >${file}.pid; wait $! && echo 0 || echo $?`)
      .then(Number)
      .finally(() => {
        hasEnded = true;
        console.log(`$ ${command}\n${output()}`);
        rmSync(`${file}.pid`);
      });
    const pid = (): number => Number(readFileSync(`${file}.pid`, "utf8"));
    const signal: Running["signal"] = async (name) => {
      if (!hasEnded) process.kill(-pid(), `SIG${name}`);
      return ended;
    };
    onTestFinished(async () => void (await signal("INT")));
    const until: Running["until"] = async (holds) => {
      await vi.waitUntil(async () => hasEnded || Boolean(await holds()), { timeout: 300_000, interval: 200 });
      expect(hasEnded, `${command} has ended:\n${output()}`).toBe(false);
    };
    return { pid, output, until, signal, ended };
  }
}

/** The last command with these first words that an output advises. */
export function advisedIn(output: string, words: string): string {
  const commands = output.match(new RegExp(`npx quorum ${words}(?: [\\w/.:-]+)*? --stack [\\w-]+`, "g"));
  return commands?.at(-1) ?? expect.fail(`no command "${words}" is advised in:\n${output}`);
}
