import { afterEach, describe, expect, it, vi } from "vitest";
import { collectObjects } from "../../src/engine/runtime/collect-objects.ts";
import { valueAt } from "../../src/plan/util/index.ts";
import { record } from "../support/recorder.ts";

const cluster = vi.hoisted(() => ({ objects: [] as object[] }));
vi.mock("../../src/program/cluster/cluster-reads.ts", () => ({
  withCluster: (_cluster: unknown, use: (kubectl: object) => unknown) => use({ path: "kubectl", args: [] }),
  readObject: () => Promise.resolve(undefined),
  readAll: (_kubectl: object, kinds: readonly string[]) =>
    Promise.resolve(String(kinds) === "jobs,deployments" ? cluster.objects : []),
}));
vi.mock("../../src/program/existing-mesh.ts", () => ({ checkExistingMesh: () => Promise.resolve() }));
// Modules cached by an earlier test file would query another cluster.
vi.resetModules();
afterEach(() => {
  cluster.objects = [];
  vi.restoreAllMocks();
});

const tagged = (tag: string) => `ghcr.io/example/api:${tag}`;
const [first, second, third] = [tagged("1.9.0"), tagged("1.10.0"), tagged("2.0.0")];
const migrate = { like: "api", command: ["./migrate"], before: ["api"] };
const canary = (to: string, at = 0) => ({ to, steps: [10, 100], at, judged: false });
let runs = 0;

/** Runs the program as `up` does, and leaves its objects in the cluster for the next run. */
async function up(api: object, job: object = migrate, others: object = {}) {
  const warn = vi.spyOn(console, "warn").mockClear().mockReturnValue();
  const digest = (digit: string) => ({ context: "app", digest: `sha256:${digit.repeat(64)}` });
  const recording = await record(() => import(/* @vite-ignore */ `../../index.ts?migrations=${++runs}`), {
    stack: "dev",
    config: {
      edition: 4,
      controlPlane: { mode: "existing", context: "none" },
      images: { registry: "registry.example.com", digests: "allowed", builds: { app: digest("1"), next: digest("2") } },
      monitoring: { prometheus: { enabled: false } },
      mesh: { mode: "existing" },
      services: { api: { image: first, port: 8080, ...api }, ...others },
      jobs: { task: job },
    },
  });
  const objects = collectObjects(recording.resources, "dev").map(({ object }) => object);
  cluster.objects = objects;
  const made = objects.find(({ kind, metadata }) => kind.endsWith("Job") && metadata.name.startsWith("task"));
  const run = made?.kind === "CronJob" ? valueAt(made, ["spec", "jobTemplate"]) : made;
  const { containers } = valueAt(run, ["spec", "template", "spec"]) as { containers: { image: string; env: [] }[] };
  const warnings = warn.mock.calls.map(String).filter((line) => line.includes("quorum:jobs.task"));
  return { recording, name: made?.metadata.name, image: containers[0]?.image, env: containers[0]?.env, warnings };
}

describe("a job that runs before a service with versions", () => {
  it("runs once for a new version, from the canary's first commit until that version is the service", async () => {
    const old = await up({ versions: { v1: {} } });
    const v2 = { image: second, env: { FEATURE: "on" } };
    const versions = { v1: { weight: 100 }, v2 };
    const added = await up({ versions, canary: canary("v2") });
    expect(added).toMatchObject({ image: second, env: [{ name: "FEATURE", value: "on" }], warnings: [] });
    expect(added.name).not.toBe(old.name);
    const { recording } = added;
    expect(recording.get("api-v2-deployment").dependencies).toContain(recording.get("task-job").urn);
    for (const api of [
      { versions, canary: canary("v2", 2) },
      // The canary is aborted, but its version stays.
      { versions },
      { versions: { v1: { weight: 0 }, v2: { ...v2, weight: 100 } } },
      { versions: { v2 } },
      v2,
    ])
      expect(await up(api)).toMatchObject({ name: added.name, warnings: [] });
  });

  it.each([
    ["a canary with a tag without order", { v1: { weight: 100 }, a: { image: tagged("f00d") } }, "a", tagged("f00d")],
    ["a canary with a built image", { v1: { weight: 100 }, v2: { image: "next" } }, "v2", "2".repeat(64)],
    ["a canary with the service's image", { old: { weight: 100, image: "app" }, new: {} }, "new", first],
    ["the highest of several tags", { a: { image: third }, b: { image: second }, c: { weight: 100 } }, "", third],
    ["a pinned tag", { a: { image: `${second}@sha256:${"3".repeat(64)}` }, b: { weight: 100 } }, "", second],
  ])("follows %s", async (_, versions, to, image) => {
    const job = await up({ versions, ...(to !== "" && { canary: canary(to) }) });
    expect(job.image).toContain(image);
    expect(job.warnings).toEqual([]);
  });

  it("follows a version that differs only in its environment", async () => {
    const versions = (name: string) => ({ v1: { weight: 100 }, [name]: { env: ["SCHEMA=new"] } });
    const expected = { env: [{ name: "SCHEMA", value: "new" }], warnings: [] };
    expect(await up({ versions: versions("green"), canary: canary("green") })).toMatchObject(expected);
    expect(await up({ versions: versions("v2") })).toMatchObject(expected);
    expect((await up({ versions: versions("green") })).warnings).toEqual([
      expect.stringContaining("set quorum:jobs.task.env.SCHEMA as in the newest version"),
    ]);
    expect(await up({ versions: versions("green") }, { ...migrate, env: { SCHEMA: "new" } })).toMatchObject(expected);
  });

  it.each([
    ["app", "next"],
    [tagged("9000001"), tagged("1000002")],
    [third, "ghcr.io/example/rewrite:1.0.0"],
  ])("asks for its image if nothing orders %s and %s", async (blue, green) => {
    const api = { versions: { blue: { image: blue, weight: 90 }, green: { image: green, weight: 10 } } };
    expect((await up(api)).warnings).toEqual([
      expect.stringContaining(
        'quorum:jobs.task.like is "api", but neither a canary nor the tags of the images say which of blue and green is the newest version, so the job runs as blue; set quorum:jobs.task.image as in the newest version',
      ),
    ]);
    expect((await up(api, { ...migrate, image: green })).warnings).toEqual([]);
  });

  it("does not go back to the image of a canary with a lower tag, unless it is set", async () => {
    const api = { versions: { v2: { image: second, weight: 100 }, back: {} }, canary: canary("back") };
    const warnings = [expect.stringContaining(`set quorum:jobs.task.image to ${first}`)];
    expect(await up(api)).toMatchObject({ image: second, warnings });
    expect(await up(api, { ...migrate, image: first })).toMatchObject({ image: first, warnings: [] });
  });

  const released = { versions: { v1: { weight: 100 }, v2: { image: second } }, canary: canary("v2") };

  it("keeps its own image, with a warning if that is of an older version", async () => {
    const image = "ghcr.io/example/migrator:1.0.0";
    expect(await up(released, { ...migrate, image })).toMatchObject({ image, warnings: [] });
    const warnings = [expect.stringContaining(`newest version of api has ${second}, and would start without`)];
    expect(await up(released, { ...migrate, image: first })).toMatchObject({ image: first, warnings });
    const worker = { worker: { like: "api" } };
    expect(await up(released, { ...migrate, before: ["worker"] }, worker)).toMatchObject({ image: second });
    const other = { worker: { image: first } };
    expect(await up(released, { ...migrate, like: "worker" }, other)).toMatchObject({ image: first, warnings });
  });

  it.each([{ versions: { v1: {} } }, {}])(
    "warns before the old image runs against the newer schema (%j)",
    async (api) => {
      await up(released);
      expect((await up(api)).warnings).toEqual([
        expect.stringContaining(
          `last ran with ${second}, whose version is removed, and now runs with the older ${first}`,
        ),
      ]);
      expect((await up(api)).warnings).toEqual([]);
      await up(released);
      expect((await up(api, { ...migrate, image: second })).warnings).toEqual([]);
      expect((await up({ ...api, image: third })).warnings).toEqual([]);
    },
  );
});

describe("other jobs like a service with versions", () => {
  const nightly = { like: "api", schedule: "@daily" };
  const promoted = { versions: { v2: { image: second } } };

  it.each([
    [{ versions: { v1: { weight: 100 }, v2: { image: second } }, canary: canary("v2") }, first],
    [{ image: second, versions: { v1: { image: first, weight: 100 }, v2: {} }, canary: canary("v2") }, first],
    [promoted, second],
  ])("a scheduled job runs an image that serves requests (%j)", async (api, image) => {
    expect(await up(api, nightly)).toMatchObject({ image, warnings: [] });
  });

  it("a job that runs once is not repeated for a version, and a warning says so", async () => {
    const { name } = await up({}, { like: "api" });
    const warnings = [expect.stringContaining(`so it runs ${first}, but the requests go to v2 with ${second}`)];
    expect(await up(promoted, { like: "api" })).toMatchObject({ name, warnings });
  });
});
