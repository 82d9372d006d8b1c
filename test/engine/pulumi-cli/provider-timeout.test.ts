import { setTimeout as sleep } from "node:timers/promises";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import type { PulumiPlan } from "../../../src/engine/pulumi-cli/pulumi-plan.ts";
import { supervise } from "../../../src/engine/pulumi-cli/supervise.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import type { Session } from "../../../src/engine/session/session.ts";
import { desired, object } from "../../support/engine-objects.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { shortenPauses } from "../../support/short-pauses.ts";

beforeEach(shortenPauses);

const labels = { app: "db", "quorum.dev/stack": "dev" };
const spec = { selector: { matchLabels: { app: "db" } }, template: { spec: { containers: [{ name: "db" }] } } };
const db = object("StatefulSet", "db", { apiVersion: "apps/v1", namespace: "apps", metadata: { labels }, spec });
const longAgo = new Date(Date.now() - 600_000).toISOString();
const pulling = [
  object("Pod", "db-0", {
    namespace: "apps",
    metadata: { labels, creationTimestamp: longAgo },
    status: { containerStatuses: [{ name: "db", state: { waiting: { reason: "ContainerCreating" } } }] },
  }),
  {
    ...object("Event", "pull", { namespace: "apps" }),
    ...{ reason: "Pulling", message: '"postgres:18"', lastTimestamp: longAgo },
    involvedObject: { kind: "Pod", name: "db-0" },
  },
];

test.each([
  ["quorum's up starts Pulumi again", true, 3, "deployed"],
  ["pulumi up says that it can be repeated", false, 1, "nothing is rolled back, and the same command continues"],
])("if the provider gives up twice during a pull, %s", async (_title, isRepeatable, runCount, end) => {
  const cluster = new FakeCluster([]);
  const [kubectl, home, waves] = [cluster.kubectl, plainHome("dev"), planWaves([desired(db)])];
  const plan = await planChanges(kubectl, home, waves);
  const checked = { objects: waves.flatMap(({ objects }) => objects), cluster: { kubectl, home, plan } };
  let [runs, minutes] = [0, 0];
  const clock = vi.spyOn(performance, "now").mockImplementation(() => minutes * 60_000);
  onTestFinished(() => clock.mockRestore());
  const log = vi.fn();
  const pulumiUp = async () => {
    if (++runs === 3) {
      cluster.put({ ...db, status: { readyReplicas: 1, availableReplicas: 1 } });
      return { failure: undefined, isRepeatable };
    }
    log.mockClear();
    await sleep(5000);
    cluster.put(db, ...pulling);
    await vi.waitUntil(() => log.mock.calls.join().includes("is pulling postgres:18"), { timeout: 60_000 });
    minutes += 10;
    return { failure: "the provider has timed out", isRepeatable };
  };
  const session = { log, timeoutSeconds: 300 } as unknown as Session;
  const result = await supervise(session, checked as unknown as PulumiPlan, {}, pulumiUp).then(
    () => "deployed",
    (error: Error) => error.message,
  );
  expect([runs, result]).toEqual([runCount, expect.stringContaining(end)]);
});
