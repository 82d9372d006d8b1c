import { describe, expect, it } from "vitest";
import { jobProblems, maxCallSeconds } from "../../../src/plan/jobs/job-checks.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { completeJob } from "../../../src/config/complete.ts";
import { jobSchema } from "../../../src/config/schema/jobs.ts";
import { stackSections } from "../../support/stack-sections.ts";

const sources = {
  builds: ["app"],
  catalog: { perl: { image: "docker.io/library/perl", tag: "5" } },
  registry: "registry.example.com",
  trusted: ["registry.example.com", "docker.io"],
  digests: "allowed" as const,
};

const generated = {
  database: { namespace: "apps", keys: ["password"] },
  "j-env": { namespace: "apps", keys: ["password"] },
};

/** The problems of one job. */
function problemsOf(job: Record<string, unknown>): string[] {
  const found = jobProblems(
    { j: completeJob(jobSchema.parse(job)) },
    { j: Object.keys(job) },
    { images: sources, generated },
  );
  return found.map(formatProblem).map((line) => line.replace("quorum:jobs.j", "j"));
}

describe("a job is accepted", () => {
  it.each<Record<string, unknown>>([
    { schedule: "*/1 * * * *", call: "metricsdemo/api/job/run/wakeUp" },
    { schedule: "@every 90m", timeZone: "Europe/Berlin", image: "app" },
    { image: "perl", command: ["perl", "-e", "1"], ttlSeconds: 60, env: { A: "b" } },
    { image: "app", env: { PORT: "1" }, secrets: { generated: { PASSWORD: "database/password" } } },
    { call: "metricsdemo/", callRetries: 0, callTimeoutSeconds: 600 },
    { schedule: "0 0 29 2 *", image: "docker.io/library/perl:5", ttlSeconds: 0, history: { successful: 0 } },
  ])("%j", (job) => expect(problemsOf(job)).toEqual([]));
});

describe("a job is rejected", () => {
  it.each<[string, Record<string, unknown>, string[]]>([
    ["with nothing to run", {}, ["j has neither call nor image, but must have one of them; set call or image"]],
    [
      "with two things to run",
      { call: "a/b", image: "app" },
      ['j.image is "app", but call is also set; remove one of them'],
    ],
    [
      "with a command for a call",
      { call: "a/b", command: ["x"], env: {}, secrets: {} },
      [
        "j.command is set, but has no effect without image; remove it",
        "j.env is set, but has no effect without image; remove it",
        "j.secrets is set, but has no effect without image; remove it",
      ],
    ],
    [
      "with unknown or duplicate secrets, or a Secret name that is taken",
      { image: "app", env: { A: "1" }, secrets: { env: { A: "2" }, generated: { B: "database/user" } } },
      [
        "j.secrets.env.A is set, but quorum:jobs.j.env.A is too; remove one of them",
        'j.secrets.generated.B is "database/user", but database has the keys password; use one of them as database/password or add user there',
        "j is a name that is not allowed: its Secret j-env is that of quorum:security.generatedSecrets.j-env too; give one of them another name",
      ],
    ],
    [
      "with indexed completion but no count",
      { image: "app", completionMode: "Indexed" },
      ["j.completionMode is Indexed, which needs the number of indexes; set completions"],
    ],
    [
      "with call retries but no call",
      { image: "app", callRetries: 3 },
      ["j.callRetries is set, but has no effect without call; remove it"],
    ],
    [
      "with schedule settings but no schedule",
      { image: "app", suspend: false, timeZone: "Etc/UTC", history: {}, startingDeadlineSeconds: 20 },
      ["timeZone", "suspend", "startingDeadlineSeconds", "history"].map(
        (key) => `j.${key} is set, but has no effect for a job that runs once; set schedule or remove it`,
      ),
    ],
    [
      "with an invalid schedule",
      { image: "app", schedule: "61 * * * *" },
      ['j.schedule is "61 * * * *", but its minute 61 must be from 0 to 59; set it to one of them'],
    ],
    [
      "with a schedule that never runs",
      { image: "app", schedule: "0 0 30 2 *" },
      [
        'j.schedule is "0 0 30 2 *", but that day does not exist, so it would never run; set days that exist in its months',
      ],
    ],
    [
      "with an invalid time zone",
      { image: "app", schedule: "@daily", timeZone: "europe/berlin" },
      ['j.timeZone is "europe/berlin", but names are case-sensitive; set it to Europe/Berlin'],
    ],
    [
      "that runs once and is deleted before its result can be read",
      { image: "app", ttlSeconds: 0 },
      [
        "j.ttlSeconds is 0, but a job that runs once must be kept for at least 60, so that up can read its result; set it to that",
      ],
    ],
    [
      "whose calls can exceed its deadline",
      { call: "a/b", callTimeoutSeconds: 300, activeDeadlineSeconds: 600 },
      [
        "j.activeDeadlineSeconds is 600, but a request with 3 retries of 300 s each and their backoff takes up to 1207 s; set it to at least that, or reduce callRetries or callTimeoutSeconds",
      ],
    ],
  ])("%s", (_title, job, expected) => expect(problemsOf(job)).toEqual(expected));

  it("with an unknown image", () => {
    expect(problemsOf({ image: "perk" })).toEqual([
      expect.stringMatching(/^j.image is "perk", but it must be one of quorum:images.builds \(app\)/),
    ]);
  });
});

it("counts the backoff between calls, which grows to half a minute", () => {
  expect(maxCallSeconds(10, 0)).toBe(10);
  expect(maxCallSeconds(10, 3)).toBe(47);
  expect(maxCallSeconds(1, 10)).toBe(11 + 1 + 2 + 4 + 8 + 16 + 5 * 30);
});

describe("in a configuration", () => {
  const parse = (jobs: object, images: object = {}) => {
    const sections = stackSections("dev");
    return parseConfig({ ...sections, jobs, images: { ...(sections["images"] as object), ...images } });
  };

  it("problems are reported by the job's key, including those of its calls and its name", () => {
    const jobs = {
      a: { schedule: "0 0 30 2 *", call: "nobody/x" },
      metricsdemo: { image: "perl", suspend: true },
    };
    for (const key of [
      "a.schedule is",
      "a.call is",
      "metricsdemo.suspend is",
      "metricsdemo is a name that is not allowed",
    ])
      expect(() => parse(jobs)).toThrow(`quorum:jobs.${key}`);
  });

  it("a job that calls a service is skipped until the cluster has DNS, as each of its pods would fail", () => {
    const both = { pi: { image: "perl" }, wake: { schedule: "* * * * *", call: "metricsdemo/x" } };
    expect(Object.keys(parse(both, { unavailable: ["coredns"] }).jobs)).toEqual(["pi"]);
  });

  it("a job whose image is unavailable is skipped and listed", () => {
    const { jobs, skipped } = parse({ pi: { image: "perl" }, own: { image: "app" } }, { unavailable: ["perl"] });
    expect(Object.keys(jobs)).toEqual(["own"]);
    expect(skipped).toEqual([{ name: "job pi", reason: "image perl is unavailable here" }]);
  });
});
