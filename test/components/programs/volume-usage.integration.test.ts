import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { attempt, shellText } from "../../../src/plan/util/index.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

it("the size of each volume is reported with its claim, until the pod stops", async () => {
  const [VOLUMES, METRICS] = [temporaryDirectory(), temporaryDirectory()];
  const directories = { "pvc-1_apps_data-db-0": 3, "pvc-2_shop_files.v2": 1, 'pvc-3_a_b"c': 1, "lost+found": 1 };
  for (const [name, mebibytes] of Object.entries(directories)) {
    mkdirSync(join(VOLUMES, name));
    writeFileSync(join(VOLUMES, name, "file"), Buffer.alloc(mebibytes * 2 ** 20, "x"));
  }
  const env = { ...process.env, VOLUMES, METRICS };
  const script = spawn("sh", ["-c", shellText("volume-usage.sh")], { env, stdio: "ignore", detached: true });
  onTestFinished(() => void attempt(() => process.kill(-(script.pid ?? NaN), "SIGKILL")));
  const file = join(METRICS, "local-volumes.prom");
  const page = await vi.waitFor(() => readFileSync(file, "utf8"), hangMillis);
  const samples = [...page.matchAll(/^\w+\{claim="(.*?)",.* (\d+)$/gm)];
  expect(samples.map(([, claim, bytes]) => [claim, Math.round(Number(bytes) / 2 ** 20)])).toEqual([
    ["apps/data-db-0", 3],
    ["shop/files.v2", 1],
  ]);
  script.kill("SIGTERM");
  await once(script, "exit");
  expect(existsSync(file)).toBe(false);
});
