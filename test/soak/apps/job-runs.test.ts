import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { type CommandResult, eventually, kubectl, list, quorum } from "../../e2e/support/quorum.ts";

const stack = new OwnStack("jobs");
/** Far in the future, so that only the test starts runs. */
const schedule = "0 0 1 1 *";
const once = { image: "perl", command: ["perl", "-e", "print 6 * 7"], ttlSeconds: 3600 };
const shell = (script: string) => ({ schedule, image: "busybox", command: ["sh", "-c", script] });
const hangs = { ...shell("echo step 1 done; echo waiting for a lock; sleep 3000"), activeDeadlineSeconds: 15 };
const jobs = {
  wake: { schedule, call: "metricsdemo/api/job/run/wakeUp" },
  astray: { schedule, call: "metricsdemo/nowhere", callRetries: 1, backoffLimit: 0 },
  paused: { schedule, call: "metricsdemo/api/job/run/wakeUp", suspend: true },
  once,
  hangs,
  retried: { ...shell("echo try in $HOSTNAME; exit 3"), backoffLimit: 1 },
  brief: { ...shell("echo bye"), ttlSeconds: 0 },
  replaced: { ...shell("trap exit TERM; echo begin; sleep 3000 & wait"), concurrencyPolicy: "Replace" },
};

function sections(more: Record<string, unknown> = {}): Sections {
  const services = { metricsdemo: { image: "app", role: "web", replicas: 1, scrape: false } };
  return { services, jobs: { ...jobs, ...more }, images: { ...stack.images, digests: "allowed" } };
}

/** `npx quorum job`, which has no engine. */
async function job(...words: string[]): Promise<CommandResult> {
  return command("job", ...words);
}

/** The stack's options are only written once, as commands run at the same time. */
const options = stack.flags(sections()).slice(0, 4);
const command = (...words: string[]) => quorum([...words, ...options]);
const runsOf = (name: string) => list("jobs", stack.apps, `quorum.dev/job=${name}`);

const onceJobs = () => list("jobs", stack.apps, "quorum.dev/job=once");
const jobOf = async () => (await onceJobs()).map(({ metadata }) => metadata.name);

beforeAll(async () => {
  await ensureImages(["node", "perl", "busybox"], console.log);
  await stack.up(sections());
});

afterAll(() => stack.down());

describe("a job with a schedule", () => {
  it("is previewed with its next runs", async () => {
    const { stdout } = await stack.preview(sections());
    expect(stdout).toMatch(/^job wake \(0 0 1 1 \*\) runs next at (\d{4}-01-01 00:00(, )?){3} Etc\/UTC$/m);
    expect(stdout).toMatch(/^job paused \(0 0 1 1 \*\) is suspended$/m);
    expect(stdout).toMatch(/^0 to be created, 0 to be changed, 0 to be deleted/m);
  });

  it("is run immediately by a command, which prints its logs", async () => {
    const { code, stdout } = await job("run", "wake");
    expect(stdout).toMatch(/^GET http:\/\/metricsdemo:8080\/api\/job\/run\/wakeUp attempt 1 of 4: 200 after \d+ ms$/m);
    expect(stdout).toMatch(/^Job jobs-apps\/wake-run-\w+ succeeded$/m);
    expect(code).toBe(0);
  });

  it("fails on any response other than 2xx, after its retries", async () => {
    const { code, stdout } = await job("run", "astray");
    expect(
      [...stdout.matchAll(/attempt (\d) of 2: (\d+) after/g)].map(([, attempt, status]) => [attempt, status]),
    ).toEqual([
      ["1", "404"],
      ["2", "404"],
    ]);
    expect(stdout).toMatch(/^Job jobs-apps\/astray-run-\w+ failed with exit code 1$/m);
    expect(code).toBe(1);
  });

  it("shows the log of each of its pods once", async () => {
    const { code, stdout } = await job("run", "retried");
    const pods = [...stdout.matchAll(/^try in (\S+)$/gm)].map(([, pod]) => pod);
    expect([code, pods.length, new Set(pods).size], stdout).toEqual([1, 2, 2]);
    expect(stdout).toMatch(/failed with exit code 3\n$/);
  });

  it("has a result although its TTL deletes it at once", async () => {
    expect(await job("run", "brief")).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/succeeded\n$/) as string,
    });
  });

  it("that is watched until its deadline keeps its last lines, in any edition", async () => {
    const { code, stdout } = await job("run", "hangs");
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(/^step 1 done\nwaiting for a lock\nhangs was stopped after/),
    ]);
    expect((await command("logs", "hangs")).stdout).toBe("hangs | step 1 done\nhangs | waiting for a lock\n");
    expect((await command("status", "hangs")).stdout).toMatch(/was stopped after[^]*\| waiting for a lock/);
  });

  it("with Replace stops the active run first", async () => {
    const first = job("run", "replaced");
    await eventually("the first run", 120, async () => (await list("pods", stack.apps, "app=replaced"))[0]);
    const second = await job("run", "replaced", "--timeout", "10");
    expect(second.stdout).toMatch(/^stopping Job \S+, as concurrencyPolicy is Replace$/m);
    expect(second.stderr).toContain("follow it with npx quorum logs replaced --follow");
    expect((await first).stdout).toMatch(/was deleted or replaced before it had a result\n$/);
    expect(await runsOf("replaced")).toHaveLength(1);
  });

  it("is listed with its next run and its last result", async () => {
    const { stdout } = await job("list");
    const time = String.raw`\d{4}-\d\d-\d\d \d\d:\d\d`;
    expect(stdout).toMatch(
      new RegExp(String.raw`^wake +0 0 1 1 \* Etc/UTC +\d{4}-01-01 00:00 +${time} +succeeded +${time}$`, "m"),
    );
    expect(stdout).toMatch(/^astray .* failed +never$/m);
    expect(stdout).toMatch(/^replaced .* running +never$/m);
    expect(stdout).toMatch(/^paused .* none +none +never +never +suspended$/m);
    expect(stdout).toMatch(/^once +once +none .* succeeded +\d{4}-/m);
  });
});

describe("a job that runs once", () => {
  it("has run, and its output is in its log", async () => {
    expect(await kubectl(["logs", "-n", stack.apps, "-l", "quorum.dev/job=once"])).toBe("42");
  });

  it("is not rerun after its TTL has deleted it", async () => {
    const [first = ""] = await jobOf();
    // As its TTL would, an hour from now.
    await kubectl(["delete", "job", first, "-n", stack.apps]);
    const { stdout } = await stack.up(sections());
    expect(stdout).toMatch(/^nothing to change/m);
    expect(await jobOf()).toEqual([]);
  });

  it("is rerun when its content changes", async () => {
    await stack.up(sections({ once: { ...once, command: ["perl", "-e", "print 43"] } }));
    expect(await kubectl(["logs", "-n", stack.apps, "-l", "quorum.dev/job=once"])).toBe("43");
  });

  it("that fails is reported by up until it is removed", async () => {
    const failing = { failing: { image: "perl", command: ["perl", "-e", "exit 3"], backoffLimit: 0 } };
    const changed = { once: { ...once, command: ["perl", "-e", "print 43"] } };
    const { code, stderr } = await stack.tryUp(sections({ ...changed, ...failing }));
    expect(code).toBe(1);
    expect(stderr).toMatch(/failing failed:\nfailing exited with code[^]*\nfix the cause and run up again/);
    const { stdout } = await stack.up(sections(changed));
    expect(stdout).toMatch(/^- batch\/v1 Job jobs-apps\/failing-[0-9a-f]{10}$/m);
  });
});

describe("a job that is due every minute", () => {
  const everyMinute = "* * * * *";
  const more = {
    invoices: { ...shell("echo begin; sleep 75; echo end"), schedule: everyMinute, suspend: true },
    ignores: { ...hangs, schedule: everyMinute },
    // A process that is not the container's first one ends on SIGTERM.
    obeys: { ...hangs, schedule: everyMinute, pod: { shareProcessNamespace: true } },
  };
  beforeAll(() => stack.up({ ...sections(more), edition: 4 }));

  it("with Forbid has one run for three users, and the schedule starts none beside it", async () => {
    const users = [job("run", "invoices"), job("run", "invoices"), job("run", "invoices", "--timeout", "5")];
    expect((await users[2])?.stderr).toContain("keeps running; run the command again before it ends to follow it");
    await kubectl(["patch", "cronjob/invoices", "-n", stack.apps, "-p", '{"spec":{"suspend":false}}']);
    const ended = await Promise.all([...users.slice(0, 2), job("run", "invoices")]);
    const results = ended.map(({ stdout }) => /^begin\nend\n(Job \S+ succeeded)$/m.exec(stdout)?.[1] ?? stdout);
    expect(new Set(results)).toEqual(new Set([expect.stringMatching(/^Job \S+-run-\w+ succeeded$/)]));
    const scheduled = await eventually("the run that was due", 120, async () =>
      (await runsOf("invoices")).find(({ metadata }) => !metadata.name.includes("-run-")),
    );
    const manual = (await runsOf("invoices")).filter(({ metadata }) => metadata.name.includes("-run-"));
    expect(
      manual.map(({ status }) => String(status["completionTime"]) <= scheduled.metadata.creationTimestamp),
    ).toEqual([true]);
    expect((await job("run", "invoices", "--timeout", "1")).stdout).toContain(
      `following Job ${stack.apps}/${scheduled.metadata.name}`,
    );
  });

  it.each(["ignores", "obeys"])(
    "that %s SIGTERM is explained after its deadline, although no one watched",
    async (name) => {
      await kubectl(["patch", `cronjob/${name}`, "-n", stack.apps, "-p", '{"spec":{"suspend":true}}']);
      const runs = await eventually("the end of its runs", 180, async () => {
        const all = await runsOf(name);
        return all.length > 0 && all.every(({ status }) => JSON.stringify(status).includes('"type":"Failed"'))
          ? all
          : undefined;
      });
      expect(await list("pods", stack.apps, `app=${name}`)).toHaveLength(runs.length);
      expect((await command("logs", name)).stdout).toContain("| waiting for a lock");
      expect((await command("status", name)).stdout).toMatch(
        /was stopped after 15 s.*\n +\| step 1 done\n +\| waiting for a lock/,
      );
      expect((await job("list")).stdout).toMatch(new RegExp(`^${name} .* failed +never`, "m"));
    },
  );
});
