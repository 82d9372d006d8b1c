import { expect, test } from "vitest";
import { appUrl, kubectl, succeed } from "../../e2e/support/quorum.ts";

test("after local stop, local start returns when the API is ready, and start serves the same stack again", async () => {
  await succeed(["local", "stop"]);
  await succeed(["local", "start"]);
  expect(await kubectl(["get", "--raw", "/readyz"])).toBe("ok");
  await succeed(["local", "stop"]);
  expect((await succeed(["start"])).stdout).toMatch(/^nothing to change: /m);
  expect((await fetch(appUrl)).status).toBe(200);
});
