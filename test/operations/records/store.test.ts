import { expect, test } from "vitest";
import { restoreStore } from "../../../src/operations/secrets/restore-store.ts";
import { nextValue, parseStore, readStore, updateStore } from "../../../src/operations/records/store.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { socketFault } from "../../../src/system/kube-api/faults.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { ok, readFrom, refuse } from "../../support/fake-api/requests.ts";

const id = { stack: "prod", owner: "shop-1" };
const encoded = (content: object) => btoa(JSON.stringify(content));
const entry = (value: string) => ({ value, time: "2026-03-01T14:05:00.000Z", user: "ana", isSet: true, replaced: [] });

/**
 * One Secret behind an API server that rejects a write unless it is based on the current version.
 *
 * @param losesAnswers whether the connection breaks after each write that it has stored
 */
function apiServer(losesAnswers = false) {
  let stored: KubeObject | undefined;
  let version = 0;
  const kubectl = fakeClient((request) => {
    const { verb, body } = request;
    if (verb === "get") return readFrom(stored === undefined ? [] : [stored], request);
    const { resourceVersion = String(version) } = body.metadata as { resourceVersion?: string };
    if (verb === "create" && stored !== undefined) return refuse("AlreadyExists");
    if (resourceVersion !== String(version)) return refuse("Conflict", "the object has been modified");
    stored = { ...body, metadata: { ...body.metadata, resourceVersion: String(++version) } };
    if (losesAnswers) throw socketFault({ code: "ECONNRESET" }, undefined, false);
    return ok(stored);
  });
  return {
    kubectl,
    set: (key: string, value: string, as = id) =>
      updateStore(kubectl, as, "apps", (before) => ({
        ...before,
        [key]: nextValue(key, value, before[key], { isSet: true }),
      })),
    values: async (as = id) =>
      Object.fromEntries([...(await readStore(kubectl, as, ["apps"])).values].map(([key, { value }]) => [key, value])),
  };
}

test("values that are set at the same time are all kept", async () => {
  const { set, values } = apiServer();
  await Promise.all(["a", "b", "c", "d"].map((key) => set(key, `value of ${key}`)));
  expect(Object.keys(await values()).sort()).toEqual(["a", "b", "c", "d"]);
});

test("a change is made once if the API server stores it without answering", async () => {
  const { kubectl, values } = apiServer(true);
  const append = () => updateStore(kubectl, id, "apps", (before) => ({ a: entry(`${before["a"]?.value ?? ""}x`) }));
  await append();
  expect(await values()).toEqual({ a: "x" });
  await append();
  expect(await values()).toEqual({ a: "xx" });
});

test("a stack of the same name in another repository neither reads nor changes the store", async () => {
  const { set, values } = apiServer();
  await set("a", "ours");
  const other = { ...id, owner: "blog-2" };
  expect(await values(other)).toEqual({});
  await expect(set("a", "theirs", other)).rejects.toThrow("belongs to another repository");
});

test("format 1 opens, and a newer or damaged store is refused without its content", () => {
  const read = (content: object) => () => parseStore(encoded(content), "Secret apps/quorum-secrets-prod");
  expect(read({ format: 1, secrets: { a: entry("one") } })()).toEqual({ a: entry("one") });
  expect(read({ format: 2, secrets: { a: entry("one") } })).toThrow(
    /^the secrets in Secret apps\/quorum-secrets-prod have format 2, but this quorum reads 1; update quorum$/,
  );
  expect(read({ format: 1, secrets: { a: "hunter2" } })).toThrow(
    /^(?!.*hunter2).* cannot be read; .*save it first.*then delete it/,
  );
});

test("a restore adds lost values, and replaces others only on request", async () => {
  const { kubectl, set, values } = apiServer();
  await set("rotated", "new");
  const lines: string[] = [];
  const target = {
    kubectl,
    config: id,
    stack: "prod",
    namespace: "apps",
    log: (line: string) => void lines.push(line),
  };
  const saved = encoded({ format: 1, secrets: { rotated: entry("revoked"), lost: entry("only copy") } });
  await restoreStore(target, saved, false);
  expect(await values()).toEqual({ rotated: "new", lost: "only copy" });
  expect(lines[0]).toBe("rotated: differs from the backup, and stays; to restore it, add --with-secrets");
  await restoreStore(target, saved, true);
  expect(await values()).toEqual({ rotated: "revoked", lost: "only copy" });

  const withPassword = (password: string, token: string) =>
    encoded({
      format: 1,
      secrets: { db: entry(password), url: entry(`postgres://shop:${password}@db`), token: entry(token) },
    });
  await restoreStore(target, withPassword("interim", "interim"), true);
  await restoreStore(target, withPassword("original", "real"), true, ["db"]);
  expect(await values()).toMatchObject({ db: "interim", url: "postgres://shop:interim@db", token: "real" });
});
