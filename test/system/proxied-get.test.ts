import { expect, test } from "vitest";
import { proxiedGet } from "../../src/system/proxied-get.ts";
import type { ApiResponse } from "../../src/system/read-proxy.ts";

const pods = "/api/v1/namespaces/apps/pods";
const bodies: Readonly<Record<string, object>> = {
  "/api/v1": { resources: [{ name: "pods", kind: "Pod", namespaced: true }] },
  [pods]: { items: [{ metadata: { name: "web-1" } }] },
};

test("the built-in APIs are discovered in one round trip, and one that is not needed may fail", async () => {
  const paths: string[] = [];
  const { promise: answered, resolve: answer } = Promise.withResolvers<undefined>();
  const read = async (url: string): Promise<ApiResponse> => {
    const [path = ""] = url.split("?");
    paths.push(path);
    await answered;
    return { status: path in bodies ? 200 : 503, body: JSON.stringify(bodies[path] ?? {}) };
  };
  const result = proxiedGet({ read, discovery: new Map() }, ["pods", "-n", "apps", "-o", "json"]);
  await expect.poll(() => paths).toEqual(expect.arrayContaining(["/api/v1", "/apis/apps/v1", "/apis/batch/v1"]));
  answer(undefined);
  expect((await result)?.stdout).toContain("web-1");
});
