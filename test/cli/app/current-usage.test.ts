import { expect, test } from "vitest";
import { readCurrentUsage } from "../../../src/cli/app/current-usage.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { items } from "../../support/fake-api/requests.ts";

const web = { name: "web", kind: "service", namespace: "apps" } as const;
const metricsKinds = [{ apiVersion: "metrics.k8s.io/v1beta1", kind: "Pod" }];
const pod = (cpu: string, memory: string) => ({
  containers: [
    { name: "web", usage: { cpu, memory } },
    { name: "istio-proxy", usage: { cpu: "2", memory: "1Gi" } },
  ],
});

test("the current usage is the highest of the service's own containers", async () => {
  const pods = items([pod("12400000n", "51200Ki"), pod("3m", "80Mi")]);
  const kubectl = fakeClient(() => pods, metricsKinds);
  expect(await readCurrentUsage(kubectl, web)).toEqual({ cpuMillis: 13, memoryMiB: 80 });
});

test("a cluster without the metrics API has no current usage", async () => {
  expect(await readCurrentUsage(fakeClient(), web)).toBeUndefined();
});

test("nor has one whose metrics-server is down", async () => {
  const kubectl = fakeClient(() => ({ code: 503, body: "service unavailable" }), metricsKinds);
  expect(await readCurrentUsage(kubectl, web)).toBeUndefined();
});
