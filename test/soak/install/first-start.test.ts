import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { imagesToBuild, localImageLocation } from "../../../src/local/local-images.ts";
import { registryDirectory } from "../../../src/local/local-registry.ts";
import { hasParts, partDir } from "../../../src/local/toolchain/programs.ts";
import { withLock } from "../../../src/system/lock.ts";
import { cacheDir } from "../../../src/system/paths.ts";
import { Browser } from "../../../tools/docs/browser.ts";
import { nodeText, saveScreenshot } from "../../e2e/support/map-page.ts";
import { asTyped, eventually, query, succeed } from "../../e2e/support/quorum.ts";

const program = "node-exporter";

test("a first start shows its dashboards while a program still waits for the compiler", async ({
  skip,
  onTestFinished,
}) => {
  if ((await imagesToBuild([program])).length === 0) skip("this machine can pull the image, so nothing is compiled");
  await succeed(["local", "reset"]);
  const repository = join(registryDirectory, "docker/registry/v2/repositories", localImageLocation(program).repository);
  for (const cached of [repository, partDir(program)]) rmSync(cached, { recursive: true, force: true });
  let output = "";
  const { ended } = await withLock(join(cacheDir, "compile.lock"), async () => {
    const started = asTyped(["start"], {}, (text) => void (process.stderr.write(text), (output += text)));
    const announced = () => /^the dashboards respond: (\S+);/m.exec(output)?.[1];
    const url = await vi.waitUntil(announced, { timeout: 900_000, interval: 1000 });
    const browser = await Browser.start();
    onTestFinished(() => browser.end());
    const page = await browser.open(url, { width: 1400, height: 900 });
    await expect
      .poll(() => nodeText(page, "services.metricsdemo"), { timeout: 120_000, interval: 2000 })
      .toContain("2 of 2 ready");
    await saveScreenshot(page, "first-start");
    expect(hasParts([program])).toBe(false);
    return { ended: started };
  });
  expect((await ended).code).toBe(0);
  expect(output).not.toContain("is not monitored");
  expect(hasParts([program])).toBe(true);
  await eventually("the node's metrics", 90, () => query("count(node_memory_MemTotal_bytes)"));
  expect((await succeed(["start"])).stdout).toMatch(/^nothing to change: /m);
});
