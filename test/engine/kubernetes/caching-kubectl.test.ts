import { expect, test } from "vitest";
import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { identityOf } from "../../../src/engine/runtime/objects.ts";
import { CachingKubectl } from "../../../src/engine/kubernetes/caching-kubectl.ts";
import { object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { readFrom } from "../../support/fake-api/requests.ts";
import { serveApi } from "../../support/fake-api/server.ts";

const inventory = (resourceVersion: string) =>
  object("ConfigMap", "inventory", { namespace: "quorum-system", metadata: { resourceVersion } });
const web = object("ConfigMap", "web", { namespace: "apps" });
const other = object("ConfigMap", "other", { namespace: "apps" });

/** A cluster that has the inventory and `web`, and echoes dry runs. */
async function open() {
  let [version, requests] = ["1", 0];
  const path = await serveApi((request) => {
    requests++;
    return readFrom([inventory(version), web], request);
  });
  const settings = { path, access: { context: "kind" } };
  const has = (next: string) => void (version = next);
  return { recent: new CachingKubectl(settings), kubectl: new Kubectl(settings), has, asked: () => requests };
}

test("a second plan queries only what the first did not", async () => {
  const { recent, asked } = await open();
  expect(await recent.get([inventory("1"), web].map(identityOf))).toHaveLength(2);
  const first = await recent.apply([web], { dryRun: true });
  const before = asked();
  expect(await recent.get([identityOf(web)])).toEqual([web]);
  expect(await recent.apply([web], { dryRun: true })).toEqual(first);
  expect(asked()).toBe(before);
  expect(await recent.apply([web, other], { dryRun: true })).toHaveLength(2);
  expect(asked()).toBe(before + 1);
  expect(await failureOf(() => recent.apply([], { dryRun: false }))).toMatch(/for plans/);
});

test("cached reads are valid until someone else deploys the stack", async () => {
  const { recent, kubectl, has } = await open();
  await recent.get([identityOf(inventory("1"))]);
  expect(await recent.isFresh(kubectl, identityOf(inventory("1")))).toBe(true);
  has("2");
  expect(await recent.isFresh(kubectl, identityOf(inventory("1")))).toBe(false);
});

test("a request for an object that is being read waits for that read", async () => {
  const { recent, asked } = await open();
  recent.begin([inventory("1"), web].map(identityOf));
  expect(await recent.get([identityOf(web)])).toEqual([web]);
  expect(asked(), "one request for each object").toBe(2);
});
