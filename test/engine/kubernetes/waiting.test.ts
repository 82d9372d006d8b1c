import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { Lease } from "../../../src/engine/inventory/lease.ts";
import type { KubeObject, ObjectIdentity } from "../../../src/engine/runtime/objects.ts";
import { type WaitSettings, waitUntilReady } from "../../../src/engine/rollout/wait.ts";
import { object } from "../../support/engine-objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiAnswer, forbidden, items, ok, refuse } from "../../support/fake-api/requests.ts";

beforeEach(() =>
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance", "Date"] }),
);
afterEach(() => vi.useRealTimers());

describe("waiting for objects", () => {
  const web = (available: number) =>
    object("Deployment", "web", {
      apiVersion: "apps/v1",
      namespace: "apps",
      spec: { replicas: 2, selector: { matchLabels: { app: "web" } } },
      status: { replicas: 2, updatedReplicas: 2, availableReplicas: available },
    });
  const pod = (status: Record<string, unknown>) =>
    object("Pod", "web-1", { namespace: "apps", metadata: { labels: { app: "web" } }, status });

  /** A cluster whose state is a function of the seconds that have passed. */
  function wait(
    state: (seconds: number) => {
      objects: KubeObject[];
      pods?: KubeObject[];
      replicaSets?: KubeObject[];
      events?: object[] | ApiAnswer;
      log?: string;
    },
    expected: KubeObject[],
    timeoutSeconds = 300,
    settings: Partial<WaitSettings> = {},
  ) {
    const startedAt = performance.now();
    const now = () => state((performance.now() - startedAt) / 1000);
    const said: string[] = [];
    const client = fakeClient((request) => {
      const { pods = [], replicaSets, events = [], log = "TypeError: no rows" } = now();
      if (request.verb === "log") return ok(log);
      if (request.verb !== "list") return forbidden(request);
      if (request.resource === "pods") return items(pods);
      if (request.resource === "replicasets" && replicaSets !== undefined) return items(replicaSets);
      if (request.resource === "events") return Array.isArray(events) ? items(events) : events;
      if (request.resource !== "storageclasses") return forbidden(request);
      return items([{ metadata: { name: "late" }, volumeBindingMode: "WaitForFirstConsumer" }]);
    });
    const kubectl = Object.assign(client, {
      get: async (asked: readonly ObjectIdentity[]) => {
        await Promise.resolve();
        return now().objects.filter(({ kind, metadata }) =>
          asked.some((each) => each.kind === kind && each.name === metadata.name),
        );
      },
    });
    const ended = waitUntilReady(expected, {
      kubectl,
      log: (line) => said.push(line),
      timeoutSeconds,
      ...settings,
    }).then(
      () => "ready",
      (error: unknown) => (error as Error).message,
    );
    return { said, ended };
  }

  const after = async (milliseconds: number, { ended }: { ended: Promise<string> }) => {
    await vi.advanceTimersByTimeAsync(milliseconds);
    return Promise.race([ended, Promise.resolve("still waiting")]);
  };

  test("ends when all are ready, and prints what it waits for only when that changes", async () => {
    const run = wait(
      (seconds) => ({ objects: [web(seconds < 5 ? 0 : seconds < 9 ? 1 : 2), object("ConfigMap", "c")] }),
      [web(0), object("ConfigMap", "c")],
    );
    expect(await after(7000, run)).toBe("still waiting");
    expect(await after(5000, run)).toBe("ready");
    expect(run.said).toEqual([
      "waiting for apps/v1 Deployment apps/web: 0 of 2 replicas available",
      "waiting for apps/v1 Deployment apps/web: 1 of 2 replicas available",
    ]);
  });

  test.each([
    [0.1, 0.2],
    [0.7, 0.8],
    [10.5, 11],
    [70.5, 72],
  ])("notices what is ready after %d s within %d s", async (readyAt, noticedAt) => {
    const run = wait((seconds) => ({ objects: [web(seconds < readyAt ? 0 : 2)] }), [web(0)]);
    expect(await after(noticedAt * 1000, run)).toBe("ready");
  });

  test("names three of many, and counts the others", async () => {
    const others = ["a", "b", "c", "d", "e"].map((name) => ({ ...web(0), metadata: { name, namespace: "apps" } }));
    const run = wait((seconds) => ({ objects: seconds < 5 ? others : [] }), others);
    await after(2000, run);
    const one = (name: string) => `apps/v1 Deployment apps/${name}: 0 of 2 replicas available`;
    expect(run.said).toEqual([`waiting for ${one("a")}; ${one("b")}; ${one("c")}; and 2 more`]);
    await after(10_000, run);
  });

  test("returns immediately if there is nothing to wait for", async () => {
    expect(
      await after(
        0,
        wait(() => ({ objects: [] }), [object("ConfigMap", "c")]),
      ),
    ).toBe("ready");
  });

  test("does not wait for a claim whose StorageClass binds late", async () => {
    const claim = object("PersistentVolumeClaim", "c", {
      namespace: "apps",
      spec: { storageClassName: "late" },
      status: { phase: "Pending" },
    });
    expect(
      await after(
        0,
        wait(() => ({ objects: [claim] }), [claim]),
      ),
    ).toBe("ready");
  });

  test("fails early for a pod that is stuck for 30 s, with name, reason and fix", async () => {
    const waiting = { reason: "ImagePullBackOff", message: "not found" };
    const stuck = pod({ containerStatuses: [{ name: "c", image: "i:1", ready: false, state: { waiting } }] });
    const run = wait(() => ({ objects: [web(0)], pods: [stuck] }), [web(0)]);
    expect(await after(30_000, run)).toBe("still waiting");
    expect(await after(12_000, run)).toMatch(
      /^apps\/web does not become ready.*\napps\/web cannot pull i:1: the registry does not have it; push it/,
    );
  });

  test("fails at the first check for an image that does not exist", async () => {
    const waiting = { reason: "ErrImagePull", message: 'failed to resolve reference "i:1": i:1: not found' };
    const missing = pod({ containerStatuses: [{ name: "c", image: "i:1", ready: false, state: { waiting } }] });
    const run = wait(() => ({ objects: [web(0)], pods: [missing] }), [web(0)]);
    expect(await after(6000, run)).toMatch(/apps\/web does not become ready.*\n.*; push it/);
  });

  test("a process that ignores SIGTERM is reported once, with the fix", async () => {
    const replaced = { ...web(0), spec: { ...(web(0)["spec"] as object), strategy: { type: "Recreate" } } };
    const old = pod({});
    const ending = { ...old, metadata: { ...old.metadata, uid: "1", deletionTimestamp: "2026-01-01T00:00:30Z" } };
    const run = wait((seconds) => ({ objects: [replaced], pods: seconds < 30 ? [ending] : [] }), [replaced]);
    await after(32_000, run);
    expect(run.said.filter((line) => line.includes("SIGTERM"))).toEqual([
      expect.stringMatching(/^apps\/v1 Deployment apps\/web waits for pod web-1, .* shareProcessNamespace: true/),
    ]);
  });

  describe("pods that cannot be created", () => {
    const event = (kind: string, name: string, secondsAgo: number, message: string) => ({
      metadata: { uid: name, name },
      reason: "FailedCreate",
      involvedObject: { kind, namespace: "apps", name },
      lastTimestamp: new Date(Date.now() - secondsAgo * 1000).toISOString(),
      message,
    });
    const denial = "pods \"web-5d4f-\" is forbidden: ValidatingAdmissionPolicy 'images' denied request: not trusted";
    const exceeded = 'pods "web-5d4f-" is forbidden: exceeded quota: apps';

    test.each([
      { who: "a Deployment", object: web(0), kind: "ReplicaSet", name: "web-5d4f" },
      {
        who: "a StatefulSet",
        object: { ...web(0), kind: "StatefulSet", status: { replicas: 0 } },
        kind: "StatefulSet",
        name: "web",
      },
    ])("fail within seconds if admission denies them to $who", async ({ object: workload, kind, name }) => {
      const run = wait(() => ({ objects: [workload], events: [event(kind, name, 0, denial)] }), [workload]);
      expect(await after(12_000, run)).toContain(
        "apps/web cannot create its pods: ValidatingAdmissionPolicy 'images' denied request: not trusted",
      );
    });

    test.each([
      { template: "a new", image: "web:2", result: /still waiting/ },
      { template: "the same", image: "web:1", result: /not trusted/ },
    ])("fail a Deployment only if they have its template: scaled up with $template one", async ({ image, result }) => {
      const template = (image: string, labels = {}) => ({
        metadata: { labels: { app: "web", ...labels } },
        spec: { containers: [{ name: "web", image }] },
      });
      // The controller has scaled the old ReplicaSet, and has not created the new one yet.
      const message = 'ReplicaSet "web-5d4f" has successfully progressed.';
      const scaled = {
        ...web(0),
        spec: { ...(web(0)["spec"] as object), template: template(image) },
        status: { replicas: 1, availableReplicas: 1, conditions: [{ type: "Progressing", status: "True", message }] },
      };
      const spec = { template: template("web:1", { "pod-template-hash": "5d4f" }) };
      const replicaSets = [object("ReplicaSet", "web-5d4f", { apiVersion: "apps/v1", namespace: "apps", spec })];
      const events = [event("ReplicaSet", "web-5d4f", 0, denial)];
      const run = wait(() => ({ objects: [scaled], replicaSets, events }), [scaled]);
      expect(await after(12_000, run)).toMatch(result);
    });

    test("are awaited if a quota might free up, or the denial is from an earlier run", async () => {
      const full = wait(
        () => ({ objects: [web(0)], events: [event("ReplicaSet", "web-5d4f", 0, exceeded)] }),
        [web(0)],
      );
      expect(await after(60_000, full)).toBe("still waiting");
      const old = wait(() => ({ objects: [web(0)], events: [event("ReplicaSet", "web-5d4f", 900, denial)] }), [web(0)]);
      expect(await after(60_000, old)).toBe("still waiting");
    });
  });

  test("needs no permission to list events", async () => {
    const events = refuse("Forbidden", 'events is forbidden: User "ci" cannot list resource "events"');
    const waiting = wait((seconds) => ({ objects: [web(seconds < 30 ? 0 : 2)], events }), [web(0)]);
    expect(await after(25_000, waiting)).toBe("still waiting");
    expect(await after(10_000, waiting)).toBe("ready");
  });

  describe("a pod that exits until its database is up", () => {
    const db = (ready: number) =>
      object("StatefulSet", "db", {
        apiVersion: "apps/v1",
        namespace: "apps",
        spec: { replicas: 1, selector: { matchLabels: { app: "db" } } },
        status: { replicas: 1, updatedReplicas: 1, readyReplicas: ready, availableReplicas: ready },
      });
    const crashing = (restartCount: number) => {
      const state = { waiting: { reason: "CrashLoopBackOff" } };
      return pod({ containerStatuses: [{ name: "c", ready: false, restartCount, state }] });
    };
    const state = (restarts: (seconds: number) => number) => (seconds: number) => ({
      objects: [web(seconds < 130 ? 0 : 2), db(seconds < 60 ? 0 : 1)],
      pods: [crashing(restarts(seconds))],
      log: "connect ECONNREFUSED",
    });

    test("is awaited, including its next start after that", async () => {
      const run = wait(
        state((seconds) => (seconds < 40 ? 2 : 3)),
        [web(0), db(0)],
      );
      expect(await after(125_000, run)).toBe("still waiting");
      expect(run.said.filter((line) => !line.startsWith("waiting for"))).toEqual([]);
      expect(await after(10_000, run)).toBe("ready");
    });

    test.each([
      [["web", "db"], "still waiting"],
      [["web"], "apps/web does not become ready"],
    ])("with the database in another namespace, and the services %j: %s", async (names, result) => {
      const moved = (ready: number) => ({ ...db(ready), metadata: { name: "db", namespace: "apps-baseline" } });
      const services = new Map(names.map((name) => [name, name === "db" ? "apps-baseline" : "apps"]));
      const run = wait(() => ({ objects: [web(0), moved(0)], pods: [crashing(2)] }), [web(0), moved(0)], 300, {
        services,
      });
      expect(await after(55_000, run)).toContain(result);
    });

    test("fails if it exits again although the database is up", async () => {
      const run = wait(
        state((seconds) => (seconds < 90 ? 3 : 4)),
        [web(0), db(0)],
      );
      expect(await after(88_000, run)).toBe("still waiting");
      expect(await after(10_000, run)).toContain("apps/web does not become ready");
    });
  });

  describe("a process that crashes a few seconds after each start", () => {
    const other = (available: number) => ({ ...web(available), metadata: { name: "other", namespace: "other" } });
    const time = (secondsAgo: number) => new Date(Date.now() - secondsAgo * 1000).toISOString();
    const restarted = (secondsAgo: number) => {
      const lastState = { terminated: { exitCode: 1, finishedAt: time(secondsAgo) } };
      const state = { running: { startedAt: time(secondsAgo) } };
      return pod({ containerStatuses: [{ name: "c", ready: true, restartCount: 1, state, lastState }] });
    };
    const backingOff = pod({
      containerStatuses: [{ name: "c", ready: false, state: { waiting: { reason: "CrashLoopBackOff" } } }],
    });

    test("is stuck, although it is ready while it runs", async () => {
      const run = wait(
        (seconds) => ({ objects: [web(0)], pods: [seconds % 20 < 6 ? restarted(seconds % 20) : backingOff] }),
        [web(0)],
      );
      expect(await after(55_000, run)).toMatch(
        /apps\/web does not become ready.*\n.*exited.*\n {2}\| TypeError: no rows/,
      );
    });

    test("is reported at the first check, once, and fails a developer's wait there", async () => {
      const state = () => ({ objects: [web(0)], pods: [backingOff] });
      const [patient, fast] = [wait(state, [web(0)]), wait(state, [web(0)], 300, { failsFast: true })];
      expect(await after(5000, fast)).toContain("| TypeError: no rows");
      expect(patient.said).toContain("  | TypeError: no rows");
      expect(await after(20_000, patient)).toBe("still waiting");
      expect(patient.said.filter((line) => line.includes("TypeError"))).toHaveLength(1);
    });

    test("fails the wait if it was ready before the others", async () => {
      const run = wait(
        (seconds) => ({ objects: [web(seconds < 4 ? 2 : 0), other(seconds < 8 ? 0 : 2)], pods: [backingOff] }),
        [web(0), other(0)],
      );
      expect(await after(60_000, run)).toContain("apps/web does not become ready");
    });

    test("is reported while the wait is for others", async () => {
      const slow = { ...other(0), metadata: { name: "slow", namespace: "apps" }, spec: { replicas: 2 } };
      const run = wait(
        (seconds) => ({ objects: [web(2), slow], pods: seconds < 6 ? [] : [restarted(0)] }),
        [web(0), slow],
      );
      expect(await after(15_000, run)).toBe("still waiting");
      expect(run.said).toContain("  | TypeError: no rows");
    });

    test("must stay up for a while if it is ready again at the end", async () => {
      const run = wait(
        (seconds) => ({ objects: [web(2), other(seconds < 8 ? 0 : 2)], pods: [restarted(seconds - 6)] }),
        [web(0), other(0)],
      );
      expect(await after(14_000, run)).toBe("still waiting");
      expect(run.said.join()).toContain("apps/web: container c of pod web-1 has exited with code 1");
      expect(await after(5000, run)).toBe("ready");
    });

    test("costs no time if that was before it became ready", async () => {
      const run = wait(
        (seconds) => ({ objects: [web(2), other(seconds < 3 ? 0 : 2)], pods: [restarted(seconds + 3)] }),
        [web(0), other(0)],
      );
      expect(await after(3000, run)).toBe("ready");
    });

    test("does not make a StatefulSet ready", async () => {
      const status = { replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 0 };
      const set = { ...web(0), kind: "StatefulSet", spec: { replicas: 2, minReadySeconds: 10 }, status };
      expect(
        await after(
          20_000,
          wait(() => ({ objects: [set] }), [set]),
        ),
      ).toBe("still waiting");
    });
  });

  describe("an unschedulable pod", () => {
    const message = "0/3 nodes are available: 3 Insufficient cpu";
    const scheduled = { type: "PodScheduled", status: "False", reason: "Unschedulable", message };
    const pods = [pod({ conditions: [scheduled] })];
    const reason = `apps/web fits on no node (${message}); lower resources.requests.cpu (with quorum:patches) or add a node`;

    test("is awaited, since a node might be added; the reason is printed once", async () => {
      const run = wait((seconds) => ({ objects: [web(seconds < 170 ? 0 : 2)], pods }), [web(0)]);
      expect(await after(165_000, run)).toBe("still waiting");
      expect(run.said).toEqual(["waiting for apps/v1 Deployment apps/web: 0 of 2 replicas available", reason]);
      expect(await after(10_000, run)).toBe("ready");
    });

    test("is reported on timeout, and when its Deployment's deadline passes", async () => {
      expect(
        await after(
          65_000,
          wait(() => ({ objects: [web(0)], pods }), [web(0)], 60),
        ),
      ).toContain(reason);
      const conditions = [{ type: "Progressing", status: "False", reason: "ProgressDeadlineExceeded" }];
      const late = { ...web(0), status: { ...(web(0)["status"] as object), conditions } };
      expect(
        await after(
          65_000,
          wait(() => ({ objects: [late], pods }), [late]),
        ),
      ).toContain(`${reason}\napps/web made no progress for 600 s`);
    });
  });

  test("on timeout, every unready object is reported with its last warning", async () => {
    const events = [{ involvedObject: { name: "web-1" }, message: "probe failed", lastTimestamp: "1" }];
    const run = wait(() => ({ objects: [web(1)], events }), [web(1)], 20);
    expect(await after(25_000, run)).toBe(
      "not ready after 20 s; fix the cause, or increase --timeout, and run up again:\napps/v1 Deployment apps/web: 1 of 2 replicas available; last warning: probe failed",
    );
  });

  test("an object that is deleted during the wait is reported", async () => {
    const run = wait((seconds) => ({ objects: seconds < 3 ? [web(0)] : [] }), [web(0)]);
    expect(await after(5000, run)).toBe("apps/v1 Deployment apps/web was deleted in the meantime; run up again");
  });
});

describe("a held Lease", () => {
  interface Held {
    readonly metadata: { readonly resourceVersion?: string };
    readonly spec: object;
  }

  /**
   * A fake API server with one Lease. A renewal can fail before it is written, and its response can be late or lost.
   */
  function server(renewal: { refuse?: () => Error | undefined; existing?: () => Promise<void> } = {}) {
    const calls: string[] = [];
    let held: Held = { metadata: {}, spec: {} };
    const keep = (lease: Held) => {
      const resourceVersion = String(Number(held.metadata.resourceVersion ?? 0) + 1);
      held = { ...lease, metadata: { ...lease.metadata, resourceVersion } };
      return ok(held);
    };
    const kubectl = fakeClient(async ({ verb, body }) => {
      calls.push(verb);
      if (verb === "get" || verb === "delete") return ok(held);
      const lease = body as unknown as Held;
      if (verb === "create") return keep(lease);
      const refusal = renewal.refuse?.();
      if (refusal !== undefined) throw refusal;
      if (lease.metadata.resourceVersion !== held.metadata.resourceVersion)
        return refuse("Conflict", "the object has been modified");
      const answer = keep(lease);
      await renewal.existing?.();
      return answer;
    });
    const takeOver = () => keep({ ...held, spec: { ...held.spec, holderIdentity: "elsewhere/1/me" } });
    return { kubectl, calls, takeOver };
  }

  test("is renewed during the run, and released at its end", async () => {
    const { kubectl, calls } = server();
    const lease = await Lease.acquire(kubectl, "dev");
    await vi.advanceTimersByTimeAsync(25_000);
    lease.assertHeld();
    await lease.release();
    await vi.advanceTimersByTimeAsync(25_000);
    expect(calls).toEqual(["create", "update", "update", "delete"]);
  });

  test("that another run has taken stops this run, which then does not touch it", async () => {
    const { kubectl, calls, takeOver } = server();
    const lease = await Lease.acquire(kubectl, "dev");
    takeOver();
    await vi.advanceTimersByTimeAsync(11_000);
    expect(() => lease.assertHeld()).toThrow("this run has lost the Lease of stack dev to another one");
    await lease.release();
    expect(calls).not.toContain("delete");
  });

  test("is not lost to overlapping renewals if one takes longer than the renewal interval", async () => {
    const { kubectl, calls } = server({ existing: () => new Promise((resolve) => setTimeout(resolve, 12_000)) });
    const lease = await Lease.acquire(kubectl, "dev");
    await vi.advanceTimersByTimeAsync(65_000);
    lease.assertHeld();
    expect(calls).toEqual(["create", "update", "update", "update"]);
  });

  test("is not lost if the response to a renewal is lost", async () => {
    let renewals = 0;
    const lost = () => (renewals++ === 0 ? Promise.reject(new Error("context deadline exceeded")) : Promise.resolve());
    const { kubectl, calls } = server({ existing: lost });
    const lease = await Lease.acquire(kubectl, "dev");
    // Without waiting for the next interval: a Lease that was not renewed for this long is about to expire.
    await vi.advanceTimersByTimeAsync(12_000);
    expect(calls).toEqual(["create", "update", "update", "get", "update"]);
    await vi.advanceTimersByTimeAsync(33_000);
    lease.assertHeld();
    expect(calls.slice(5)).toEqual(["update", "update", "update"]);
  });

  test.each([
    ["is renewed after a long outage", false, undefined],
    ["is lost in a long outage, if another run has taken it", true, "has lost the Lease"],
  ])("%s", async (_title, isTaken, failure) => {
    let isDown = true;
    const { kubectl, takeOver } = server({ refuse: () => (isDown ? new Error("no connection") : undefined) });
    const lease = await Lease.acquire(kubectl, "dev");
    await vi.advanceTimersByTimeAsync(90_000);
    await expect(lease.confirm()).rejects.toThrow("no connection");
    if (isTaken) takeOver();
    isDown = false;
    if (failure === undefined) await lease.confirm();
    else await expect(lease.confirm()).rejects.toThrow(failure);
  });
});
