import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { balancerAddress, type BalancedService } from "../../../src/program/cluster/balancer-address.ts";

beforeEach(() => void vi.useFakeTimers({ now: Date.parse("2026-01-01T00:00:00Z") }));
afterEach(() => void vi.useRealTimers());

const service = (created: string, ...ingress: { hostname?: string; ip?: string }[]): BalancedService => ({
  metadata: { creationTimestamp: created },
  status: { loadBalancer: { ingress } },
});
const justNow = "2025-12-31T23:59:50Z";

/** The result after all waiting, and the number of requests to the cluster. */
async function ask(...answers: (BalancedService | undefined)[]) {
  const read = vi.fn(() => Promise.resolve(answers.length > 1 ? answers.shift() : answers[0]));
  const address = balancerAddress(read);
  await vi.runAllTimersAsync();
  return [await address, read.mock.calls.length];
}

it("is the hostname or IP address that the cloud assigns", async () => {
  expect(await ask(service(justNow, { hostname: "lb.example.com" }))).toEqual(["lb.example.com", 1]);
  expect(await ask(service(justNow, { ip: "192.0.2.1" }))).toEqual(["192.0.2.1", 1]);
});

it("is awaited while the Service is new", async () => {
  expect(await ask(service(justNow), service(justNow), service(justNow, { ip: "192.0.2.1" }))).toEqual([
    "192.0.2.1",
    3,
  ]);
});

it("is not awaited indefinitely, or if the Service is missing", async () => {
  const [address, asked] = await ask(service(justNow));
  expect(address).toBeUndefined();
  expect(asked).toBeLessThan(60);
  expect(await ask(service("2025-12-31T00:00:00Z"))).toEqual([undefined, 1]);
  expect(await ask(undefined)).toEqual([undefined, 1]);
});
