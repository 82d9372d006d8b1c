import { PassThrough } from "node:stream";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { waitUntilReady } from "../../../src/engine/rollout/wait.ts";
import { object } from "../../support/engine-objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiHandler, forbidden, readFrom } from "../../support/fake-api/requests.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const web = (count: number) => ({
  ...object("Deployment", "web", { apiVersion: "apps/v1", namespace: "apps" }),
  spec: { selector: { matchLabels: { app: "web" } }, template: { spec: { containers: [] } } },
  status: { replicas: 1, updatedReplicas: 1, availableReplicas: count },
});

/** The Deployment becomes ready just after a poll. @returns the milliseconds from then to the end of the wait */
async function delayWith(onWatch: ApiHandler, onReady: () => void = () => undefined): Promise<number> {
  let live = web(0);
  const kubectl = fakeClient((request) => (request.verb === "watch" ? onWatch(request) : readFrom([live], request)));
  const ended = waitUntilReady([live], { kubectl, log: () => undefined, timeoutSeconds: 60 }).then(() => Date.now());
  await vi.advanceTimersByTimeAsync(5200);
  const readyAt = Date.now();
  live = web(1);
  onReady();
  for (let step = 0; step < 200; step++) await vi.advanceTimersByTimeAsync(10);
  return (await ended) - readyAt;
}

test("a wait ends on the event of a watch, which it opens again after a loss", async () => {
  const events = new PassThrough({ objectMode: true });
  let watches = 0;
  const send = () => void events.write(JSON.stringify({ type: "MODIFIED", object: web(1) }));
  expect(await delayWith(() => ({ lines: ++watches < 3 ? [] : events }), send)).toBeLessThan(100);
  expect(watches).toBe(3);
});

test("without permission to watch, it asks once, and ends on its next poll", async () => {
  const onWatch = vi.fn<ApiHandler>((request) => forbidden(request));
  expect(await delayWith(onWatch)).toBe(800);
  expect(onWatch).toHaveBeenCalledOnce();
});
