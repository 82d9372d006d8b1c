import { expect, test } from "vitest";
import { diagnoseDuring } from "../../../src/engine/pulumi-cli/pulumi-diagnosis.ts";
import { object } from "../../support/engine-objects.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";

const deployment = (app: string, generation: number) =>
  object("Deployment", app, {
    namespace: "apps",
    metadata: { uid: app, generation, labels: { app } },
    spec: { selector: { matchLabels: { app } } },
  });
const killed = (app: string) =>
  object("Pod", `${app}-1`, {
    namespace: "apps",
    metadata: { labels: { app } },
    status: { containerStatuses: [{ name: app, state: { terminated: { exitCode: 137, reason: "OOMKilled" } } }] },
  });

test("a workload that the CLI has changed is diagnosed while it waits, and every one after it has failed", async () => {
  const { kubectl } = new FakeCluster([killed("web"), killed("old")]);
  const services = new Map(["web", "old"].map((app) => [app, "apps"]));
  const reported = Promise.withResolvers<string>();
  let reads = 0;
  const read = () => Promise.resolve([deployment("old", 1), deployment("web", reads++ === 0 ? 1 : 2)]);
  const runCli = () => reported.promise.then(() => ({ failure: "pulumi up failed" }));
  const { lines } = await diagnoseDuring(runCli, read, { kubectl, services, log: reported.resolve });
  expect(await reported.promise).toMatch(/^web was killed at its memory limit; raise services\.web\.resources/);
  expect(lines.map((line) => line.slice(0, 14))).toEqual(["old was killed", "web was killed"]);
});
