import { expect, test } from "vitest";
import { podsToPreempt } from "../../../src/plan/capacity/index.ts";

const node = {
  apiVersion: "v1",
  kind: "Node",
  metadata: { name: "a" },
  status: { allocatable: { cpu: "2", memory: "1000Mi" } },
};
const pod = (name: string, memoryMiB: number, priorityClassName = "quorum-preemptible") => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: { nodeName: "a", priorityClassName, containers: [{ resources: { requests: { memory: `${memoryMiB}Mi` } } }] },
});
const running = [pod("shop", 600, "quorum-standard"), pod("preview", 100), pod("staging", 200)];

test.each([
  [100, []],
  [300, ["staging"]],
  [400, ["staging", "preview"]],
  [401, []],
])("a job of %i MiB preempts %j", (memoryMiB, names) => {
  expect(podsToPreempt(pod("migrate", memoryMiB), [node], running).map(({ metadata }) => metadata.name)).toEqual(names);
});
