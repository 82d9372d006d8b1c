import { afterAll, beforeAll, expect, test } from "vitest";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { connectFrom } from "../../e2e/support/pod-network.ts";
import { eventually, kubectl, pods } from "../../e2e/support/quorum.ts";

const stack = new OwnStack("callers");
const service = {
  image: "busybox",
  command: ["httpd", "-f", "-p", "8080"],
  replicas: 1,
  port: 8080,
  resources: { cpuMillis: 10, memoryMiB: 16 },
};
// It builds nothing.
const images = { ...stack.images, builds: {} };
const services = (calls: readonly string[]) => ({ images, services: { front: { ...service, calls }, back: service } });

beforeAll(() => stack.up(services(["back"])), 240_000);
afterAll(() => stack.down(), 120_000);

async function reaches(): Promise<boolean> {
  const [[front], [back]] = await Promise.all([pods("front", stack.apps), pods("back", stack.apps)]);
  if (front === undefined || back === undefined) throw new Error("a pod of each was expected");
  return (await connectFrom(front.uid, [{ ip: back.ip, port: 8080 }], 1500))[0] === true;
}

test("a call that is removed from the stack file is denied seconds after `up`, and allowed again once it is back", async () => {
  expect(await reaches()).toBe(true);
  await stack.up(services([]));
  await eventually("the call is refused", 5, async () => !(await reaches()) || undefined);
  await stack.up(services(["back"]));
  await eventually("the call passes", 5, async () => (await reaches()) || undefined);
});

test("a pod reaches its own Service only if it calls itself", async () => {
  const ip = await kubectl(["get", "service", "front", "-n", stack.apps, "-o", "jsonpath={.spec.clusterIP}"]);
  const reachesItself = async () => {
    const [front = expect.unreachable()] = await pods("front", stack.apps);
    return (await connectFrom(front.uid, [{ ip, port: 8080 }], 1500))[0] === true;
  };
  expect(await reachesItself()).toBe(false);
  await stack.up(services(["front"]));
  await eventually("the call passes", 5, async () => (await reachesItself()) || undefined);
});
