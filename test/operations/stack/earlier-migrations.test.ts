import { beforeEach, expect, test, vi } from "vitest";
import { type ApiHandler, ok } from "../../support/fake-api/requests.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import type { StoredObject } from "../../support/stored-cluster.ts";
import { shortenPauses } from "../../support/short-pauses.ts";

beforeEach(shortenPauses);

const runInClone = installedCopy();

/** A stack with two releases, whose latest migration has not ended. */
async function interrupted(phase: "Running" | "Pending") {
  const server: { intercept?: ApiHandler } = {};
  const { cluster, writes } = await fakeKubectl((request) => server.intercept?.(request));
  const run = (line: string, version: string, name = "migrate") => {
    const stack = {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" } },
      images: { registry: "registry.example.com" },
      monitoring: { prometheus: { enabled: false } },
      services: { web: { image: `busybox@sha256:${"a".repeat(64)}`, port: 8000, env: { V: version } } },
      jobs: { [name]: { like: "web", command: ["migrate"], before: ["web"] } },
    };
    return runInClone(`${line} --stack live`, { "Pulumi.live.yaml": stack, "cluster.live.yaml": "format: 1\n" });
  };
  for (const version of ["1", "2"]) expect(await run("up", version)).toMatchObject({ code: 0 });
  const jobs = () => cluster.objects.filter(({ kind }) => kind === "Job");
  const [job] = jobs() as [StoredObject];
  const { name, namespace = "" } = job.metadata;
  const labels = { ...job.metadata.labels, "batch.kubernetes.io/job-name": name };
  const pod = {
    kind: "Pod",
    metadata: { name: `${name}-a`, namespace, labels },
    spec: { containers: [{ name: "migrate" }] },
  };
  const containerStatuses = phase === "Running" ? [{ name: "migrate", containerID: "1", state: { running: {} } }] : [];
  cluster.put({ ...job, status: {} }, { ...pod, status: { phase, containerStatuses } });
  writes.length = 0;
  const ended = containerStatuses.map((container) => ({ ...container, state: { terminated: { exitCode: 0 } } }));
  const end = () => cluster.put(job, { ...pod, status: { phase: "Succeeded", containerStatuses: ended } });
  return { cluster, server, writes, run, name, end, names: () => jobs().map(({ metadata }) => metadata.name) };
}

test("up and rollback neither replace nor delete a migration that runs, also after its job is renamed", async () => {
  const { cluster, server, run, name, end, names } = await interrupted("Running");
  for (const [line, job] of [
    ["up", "migrate"],
    ["up", "schema"],
    ["rollback", "migrate"],
  ]) {
    const { code, text } = await run(`${line} --timeout 1`, "3", job);
    expect([code, names()], text).toEqual([1, [name]]);
    expect(text).toContain(`${name} still runs after 1 s, so no object was changed`);
  }

  // The migration ends once the command has seen it run.
  server.intercept = (request) => {
    if (request.verb === "log") return ok(`${new Date().toISOString()} still migrating\n`);
    const response = cluster.respond(request);
    if (request.resource === "pods" && request.query.get("labelSelector") === "quorum.dev/job") end();
    return response;
  };
  const { code, text } = await run("up", "3");
  expect([code, names().length, names().includes(name)], text).toEqual([0, 1, false]);
  expect(text).toContain("waiting for the job migrate of an earlier deployment");
  expect(text).toContain("migrate | still migrating");
}, 300_000);

test("a migration whose pod does not start is deleted before its successor is created", async () => {
  const { cluster, run, name, names } = await interrupted("Pending");
  const put = cluster.put.bind(cluster);
  let most = 0;
  vi.spyOn(cluster, "put").mockImplementation((...objects: readonly StoredObject[]) => {
    put(...objects);
    most = Math.max(most, names().length);
  });
  const { code, text } = await run("up", "3");
  expect([code, most, names().includes(name)], text).toEqual([0, 1, false]);
}, 300_000);
