import { expect, test } from "vitest";
import { readCurrentUsage } from "../../../src/cli/app/current-usage.ts";
import { KubectlError } from "../../../src/engine/kubernetes/kubectl.ts";

const web = { name: "web", kind: "service", namespace: "apps" } as const;
const pod = (cpu: string, memory: string) => ({
  containers: [
    { name: "web", usage: { cpu, memory } },
    { name: "istio-proxy", usage: { cpu: "2", memory: "1Gi" } },
  ],
});

test("the current usage is the highest of the service's own containers", async () => {
  const items = [pod("12400000n", "51200Ki"), pod("3m", "80Mi")];
  const kubectl = { call: () => Promise.resolve(JSON.stringify({ items })) };
  expect(await readCurrentUsage(kubectl, web)).toEqual({ cpuMillis: 13, memoryMiB: 80 });
});

test("a cluster without the metrics API has no current usage", async () => {
  const refusal = new KubectlError([`error: the server doesn't have a resource type "pods"`]);
  expect(await readCurrentUsage({ call: () => Promise.reject(refusal) }, web)).toBeUndefined();
});
