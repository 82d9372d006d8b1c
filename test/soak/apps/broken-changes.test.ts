import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, expect, test } from "vitest";
import { appUrl, editedDev, pods, quorum, refusal, setPath, succeed } from "../../e2e/support/quorum.ts";

afterAll(async () => void (await succeed(["up"])));

test("a registry that rejects the push is reported", async () => {
  const registry = createServer((request, response) => {
    const open = request.url === "/v2/" && request.method === "GET";
    response.writeHead(open ? 200 : request.method === "HEAD" ? 404 : 403, { "content-type": "application/json" });
    response.end(open ? "{}" : JSON.stringify({ errors: [{ code: "DENIED", message: "pushes are closed" }] }));
  });
  await new Promise<void>((resolve) => registry.listen(0, "127.0.0.1", resolve));
  const address = `localhost:${(registry.address() as AddressInfo).port}`;
  try {
    const edited = editedDev("registry", (config) => setPath(config, ["quorum:images", "registry"], address));
    const output = refusal(await quorum(["up", "--config-file", edited]));
    expect(output).toContain(address);
    expect(output).toMatch(/push|denied|refus/i);
  } finally {
    registry.close();
  }
});

test("an image that cannot be pulled, then a pod that never becomes ready, are reported by name, cause no downtime, and the next up converges", async () => {
  const faults = [
    [["quorum:images", "builds", "app", "digest"], `sha256:${"1".repeat(64)}`, /cannot pull/],
    [["quorum:services", "metricsdemo", "role"], "no-such-role", /exited with code \d+/],
  ] as const;
  for (const [path, value, reason] of faults) {
    const edited = editedDev("spoilt", (config) => setPath(config, path, value));
    const output = refusal(await quorum(["up", "--config-file", edited]));
    expect(output).toMatch(/metricsdemo/);
    expect(output).toMatch(reason);
    expect((await fetch(`${appUrl}/health`)).status).toBe(200);
  }
  await succeed(["up"]);
  expect((await pods()).map(({ ready }) => ready)).toEqual([true, true]);
});
