import { runtime } from "@pulumi/pulumi";
import { expect, onTestFinished, test, vi } from "vitest";
import { annotationsOf } from "../../../src/engine/kubernetes/live-fields.ts";
import { commitApp, edit, firstSettings } from "../../model/app.ts";
import { FakeWorld, lostConnection } from "../../model/fake-world.ts";
import { Checkpoint } from "../../model/replay.ts";
import { object } from "../../support/engine-objects.ts";
import { type ApiRequest, isWrite, lineOf } from "../../support/fake-api/requests.ts";

const holder = { user: "ana", command: "up", commit: "3f2c1ab", phase: "write" };

/** Release 1 of the model's app, and a commit with these changes. */
async function deployed(...changes: string[]) {
  const world = await FakeWorld.start();
  await Checkpoint.first(world);
  await commitApp(world, edit(firstSettings, changes));
  const writes: string[] = [];
  const run = (line: string, intercept?: (request: ApiRequest) => typeof lostConnection | void, input?: string) =>
    world.run(line, {
      input,
      intercept: (request) => {
        const answer = intercept?.(request) ?? undefined;
        if (answer === undefined && isWrite(request) && request.resource !== "leases") writes.push(lineOf(request));
        return answer;
      },
    });
  const lease = () => world.cluster.store.get("Lease", "quorum-system", "quorum-qa");
  /** Gives the Lease to a colleague, whose run ends after this time. */
  const hold = (seconds: number, more: object = {}) => {
    const now = new Date().toISOString();
    const spec = { holderIdentity: "laptop/4242/ana", leaseDurationSeconds: seconds, acquireTime: now, renewTime: now };
    const metadata = {
      resourceVersion: "100",
      annotations: { "quorum.dev/holder": JSON.stringify({ ...holder, ...more }) },
    };
    const apiVersion = "coordination.k8s.io/v1";
    world.cluster.store.put(object("Lease", "quorum-qa", { apiVersion, namespace: "quorum-system", metadata, spec }));
  };
  return { world, run, writes, lease, hold, page: async () => (await world.visit())?.text };
}

test.each(["up", "rollback 1", "secret set API_KEY"])(
  "%s waits for a colleague's run, and says whose",
  async (line) => {
    const { run, hold, lease } = await deployed("web.v=2");
    hold(100);
    const startedAt = Date.now();
    const isEarly = (request: ApiRequest) =>
      isWrite(request) && request.name !== "quorum-secrets-qa" && Date.now() < startedAt + 100_000;
    const { code, text } = await run(
      line,
      (request) => void expect(isEarly(request), lineOf(request)).toBe(false),
      "second",
    );
    expect(text).toMatch(
      /^waiting up to 300 s for ana \(up of 3f2c1ab, in phase write, since \d\d:\d\d:\d\d UTC\); to end that run, press Ctrl-C there, or run kill 4242 on laptop$/m,
    );
    expect([code, lease()], text).toEqual([0, undefined]);
  },
);

test("--timeout ends the wait, and status names the run and its page in CI", async () => {
  const { run, hold, writes, lease } = await deployed("web.v=2");
  hold(3600, { url: "https://ci.test/runs/7", user: "ana\u001b[2J" });
  const { code, text } = await run("up --timeout 20");
  expect(text).toMatch(
    /is being changed by ana\[2J \(up of .*this run has waited 20 s.* cancel https:\/\/ci.test\/runs\/7/,
  );
  expect([code, writes, lease()?.["spec"]]).toMatchObject([1, [], { holderIdentity: "laptop/4242/ana" }]);
  expect((await run("status")).text).toMatch(
    /^being changed by ana.*; to end that run, cancel https:\/\/ci.test\/runs\/7$/m,
  );
});

test("a run tells others who it is, without its arguments", async () => {
  const { run } = await deployed();
  const holders: unknown[] = [];
  const note = ({ verb, resource, body }: ApiRequest) => {
    if (verb === "create" && resource === "leases")
      holders.push(JSON.parse(annotationsOf(body)["quorum.dev/holder"] ?? ""));
  };
  await run("up", note);
  await run("secret set API_KEY", note, "second");
  expect(holders).toEqual([
    expect.objectContaining({ command: "up", commit: "001cccc", phase: "prepare" }),
    expect.objectContaining({ command: "secret set", phase: "prepare" }),
  ]);
});

test("a run that has lost its Lease during an outage writes nothing more, and its release stays unfinished", async () => {
  const { run, hold, writes, lease } = await deployed("web.v=2", "worker.v=");
  let [returnsAt, written] = [Infinity, -1];
  const { code, text } = await run("up", (request) => {
    if (request.verb === "create" && request.resource === "configmaps" && returnsAt === Infinity)
      return void (returnsAt = Date.now() + 90_000);
    if (returnsAt === Infinity || written >= 0) return undefined;
    if (Date.now() < returnsAt) return lostConnection;
    hold(3600);
    return void (written = writes.length);
  });
  expect(text).toMatch(
    /has lost the Lease of stack qa to another one.*\nrelease 2 \(\w+\) is unfinished\nto see what serves now/,
  );
  expect([code, writes.slice(written), lease()?.["spec"]]).toMatchObject([
    1,
    [],
    { holderIdentity: "laptop/4242/ana" },
  ]);
});

test("a connection that does not return is no verdict, and the same command finishes the release", async () => {
  const { world, run, page } = await deployed("web.v=2");
  let isLost = false;
  const { code, text } = await run("up --timeout 70", (request) => {
    if (isLost) return lostConnection;
    return void (isLost = isWrite(request) && request.resource === "deployments");
  });
  expect(text).toMatch(
    /the connection to the cluster is lost .*waiting up to 70 s[^]*release 2 \(\w+\) is unfinished: .*\nrun the same command again/,
  );
  expect([code, text.includes("rollback")]).toEqual([1, false]);
  await world.settle();
  expect((await run("status")).text).toMatch(/release 2 .*: unfinished[^]*its run was interrupted/);
  expect([(await run("up")).code, await page()]).toEqual([0, expect.stringContaining("v=2")]);
});

test("the wait for old pods holds no Lease", async () => {
  const { world, run, lease } = await deployed("web.calls=worker");
  await run("up");
  await commitApp(world, edit(firstSettings, ["web.v=2"]));
  const held: unknown[] = [];
  const { text } = await run(
    "up",
    ({ verb, name = "" }) => void (verb === "delete" && name.includes("-old-") && held.push(lease())),
  );
  expect(held.length, text).toBeGreaterThan(0);
  expect(held.filter(Boolean)).toEqual([]);
});

test("with nothing to prepare the program runs once, and --verbose has the time of each phase", async () => {
  const { run } = await deployed("web.v=2");
  const runs = vi.spyOn(runtime, "setMockOptions");
  onTestFinished(() => runs.mockRestore());
  const phases = async (line: string) => {
    runs.mockClear();
    const { text } = await run(`${line} --verbose`);
    return [runs.mock.calls.length, [...text.matchAll(/^phase (\w+): \d+\.\d s$/gm)].map(([, name]) => name).join(" ")];
  };
  expect(await phases("preview")).toEqual([1, "load plan check"]);
  for (const line of ["up", "up"])
    expect(await phases(line), line).toEqual([1, "load plan check prepare write record verify"]);
});

test("with --json, a failure is one object with its kind", async () => {
  const { world, run, hold } = await deployed("web.fault=crash");
  const errorOf = async (line: string) => {
    const { text } = await run(`${line} --json`);
    return JSON.parse(text.slice(0, text.indexOf("\n}\n") + 2)).error;
  };
  const failed = await errorOf("up");
  expect(failed).toMatchObject({ kind: "failed", next: "fix the cause and run up again" });
  expect(failed.message.match(/run up again/g), failed.message).toHaveLength(1);
  await world.checkOut(1);
  expect(await errorOf("up --rebuild none")).toMatchObject({ kind: "error" });
  hold(3600);
  expect(await errorOf("up --timeout 1")).toMatchObject({ kind: "locked" });
});

test("of two rollbacks that begin together, the second does not go further back", async () => {
  const { world, run, page } = await deployed("web.v=2");
  await run("up");
  await commitApp(world, edit(firstSettings, ["web.v=3"]));
  await run("up");
  await run("rollback");
  const { code, text } = await world.run("rollback", { overtakenAfter: Infinity });
  expect(text).toContain("a rollback would now restore another release than then");
  expect([code, await page()]).toEqual([3, expect.stringContaining("v=2")]);
});
