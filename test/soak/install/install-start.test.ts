import { afterAll, beforeAll, expect, test } from "vitest";
import { answerAt, succeed } from "../../e2e/support/quorum.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { smallApp, UserRepository } from "../../support/user-repository.ts";

/** A machine has one local cluster, so this checkout's is deleted for the test, and created again afterwards. */
const port = 9496;
const shop = new UserRepository("shop", smallApp("hello", port));
shop.env = { KUBECONFIG: "/dev/null" };

beforeAll(() => succeed(["local", "reset"]));
afterAll(async () => {
  await shop.tryShell("npx --no quorum local reset");
  shop.remove();
  await succeed(["start"]);
});

test("without a cluster, start creates one from the package and deploys the user's stack", async () => {
  await shop.shell(`git init --quiet && npm install -D ${await packageArchive()}`);
  expect(await shop.shell("npx --no quorum init")).toContain("npx quorum start");
  const early = await shop.tryShell("npx --no quorum up");
  expect([early.code, early.stderr]).toEqual([1, expect.stringContaining("npx quorum start")]);

  expect(await shop.shell("npx --no quorum start")).toContain(`:${port}`);
  await answerAt(`http://localhost:${port}`, "hello");
  shop.write(smallApp("changed", port));
  await shop.shell("npx --no quorum up");
  await answerAt(`http://localhost:${port}`, "changed");
  expect(await shop.shell("npx --no quorum down --yes")).toMatch(/[1-9]\d* deleted/);
});
