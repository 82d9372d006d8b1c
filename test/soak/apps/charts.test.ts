import { afterAll, beforeAll, expect, it } from "vitest";
import { Members, members } from "../../e2e/support/members.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { eventually, kubectl, pods } from "../../e2e/support/quorum.ts";

const stack = new OwnStack("manifests");
const apps = new Members(kubectl, stack.apps);

const withWorker = (script: string) => ({
  manifests: { store: { files: [`${members}/shop/prod`], calls: ["billing"] } },
  charts: { accounts: { chart: `${members}/billing` } },
  services: {
    worker: { image: "node", command: ["node", "-e", script], replicas: 1, rollback: true },
  },
});

beforeAll(
  () => stack.up(withWorker("process.on('SIGTERM', () => process.exit()); setInterval(() => {}, 1000)")),
  600_000,
);
afterAll(() => stack.down(), 300_000);

it("the hooks of a chart run in their order, and its tests do not", async () => {
  const hooks = (await apps.list("jobs")).map(({ metadata }) => metadata.labels?.["hook"]);
  expect(hooks).toEqual(["schema", "seed"]);
  expect(await apps.endOf("hook=schema")).toBeLessThanOrEqual(await apps.startOf("deployment/billing"));
});

it("a kustomization calls a chart, which cannot call back", async () => {
  await eventually("the call", 120, async () =>
    (await apps.fetch("deployment/shop", "http://billing")) === "billing" ? true : undefined,
  );
  expect(await apps.fetch("deployment/shop", "http://localhost:8080")).toBe("shop of prod");
  expect(await apps.fetch("deployment/billing", "http://shop")).toBe("none");
});

it("a worker that crashes after 4 s fails up, and its working pod stays", async () => {
  const [working] = await pods("worker", stack.apps);
  // Without the timeout, the crash loop is reported after more than a minute.
  const { code, stderr } = await stack.tryUp(withWorker("setTimeout(() => process.exit(1), 4000)"), "--timeout", "20");
  expect(code).toBe(1);
  expect(stderr).toContain(`Deployment ${stack.apps}/worker was rolled back`);
  expect(await pods("worker", stack.apps)).toContainEqual(working);
}, 300_000);
