import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { waitUntilReady } from "../../../src/engine/rollout/wait.ts";
import { object } from "../../support/engine-objects.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { shortenPauses } from "../../support/short-pauses.ts";

beforeEach(shortenPauses);

/** Waits for a migration that succeeds at the third look, while each look takes longer than the timeout. */
function migrate(phase: string, hasTimeout: boolean): Promise<void> {
  const template = { metadata: { annotations: { "quorum.dev/migration": "true" } }, spec: { containers: [] } };
  const job = object("Job", "migrate", { apiVersion: "batch/v1", namespace: "apps", spec: { template } });
  const labels = { "batch.kubernetes.io/job-name": "migrate" };
  const cluster = new FakeCluster([]);
  cluster.put(
    job,
    object("Pod", "a", { namespace: "apps", metadata: { labels }, spec: template.spec, status: { phase } }),
  );
  const now = performance.now.bind(performance);
  let looks = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + looks * 400_000);
  onTestFinished(() => clock.mockRestore());
  const { kubectl } = cluster;
  const get = kubectl.get.bind(kubectl);
  kubectl.get = (identities) => {
    if (++looks === 3) cluster.put({ ...job, status: { conditions: [{ type: "Complete", status: "True" }] } });
    return get(identities);
  };
  return waitUntilReady([job], {
    kubectl,
    log: () => undefined,
    timeoutSeconds: 300,
    hasTimeout,
  });
}

test("the default timeout does not end the wait for a migration that runs", async () => {
  await expect(migrate("Running", false)).resolves.toBeUndefined();
});

test.each([
  ["--timeout does", "Running", true],
  ["it does if the pod does not start", "Pending", false],
])("%s", async (_title, phase, hasTimeout) => {
  await expect(migrate(phase, hasTimeout)).rejects.toThrow("not ready after 300 s");
});
