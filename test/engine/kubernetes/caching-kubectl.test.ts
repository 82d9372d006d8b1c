import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { identityOf } from "../../../src/engine/runtime/objects.ts";
import { CachingKubectl } from "../../../src/engine/kubernetes/caching-kubectl.ts";
import { object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const inventory = (resourceVersion: string) =>
  object("ConfigMap", "inventory", { namespace: "quorum-system", metadata: { resourceVersion } });
const web = object("ConfigMap", "web", { namespace: "apps" });
const other = object("ConfigMap", "other", { namespace: "apps" });

/** A fake kubectl that has the inventory and `web`, and echoes dry runs. */
function open() {
  const directory = temporaryDirectory();
  const [calls, live] = [join(directory, "calls"), join(directory, "live")];
  const has = (version: string) =>
    writeFileSync(live, JSON.stringify({ kind: "List", items: [inventory(version), web] }));
  has("1");
  const path = fakeProgram(
    "kubectl",
    `echo "$*" >>${calls}; case "$*" in *apply*) cat;; *) cat >/dev/null; cat ${live};; esac`,
  );
  const settings = { path, access: { context: "kind" }, cacheDir: directory };
  const asked = () => readFileSync(calls, "utf8").trim().split("\n").length;
  return { recent: new CachingKubectl(settings), kubectl: new Kubectl(settings), has, asked };
}

test("a second plan queries only what the first did not", async () => {
  const { recent, asked } = open();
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
  const { recent, kubectl, has } = open();
  await recent.get([identityOf(inventory("1"))]);
  expect(await recent.isFresh(kubectl, identityOf(inventory("1")))).toBe(true);
  has("2");
  expect(await recent.isFresh(kubectl, identityOf(inventory("1")))).toBe(false);
});

test("a request for an object that is being read waits for that read", async () => {
  const { recent, asked } = open();
  recent.begin([inventory("1"), web].map(identityOf));
  expect(await recent.get([identityOf(web)])).toEqual([web]);
  expect(asked()).toBe(1);
});
