import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { breakLog, saveSnapshot, stateOf } from "./support/broken-etcd.ts";
import { killAtOutput } from "../e2e/support/kill-command.ts";
import { createConfigMaps, missingObjects } from "./support/many-objects.ts";
import { OwnHosts } from "../e2e/support/own-hosts.ts";

/** One host whose recovery is interrupted at each of its steps. */
const host = "f-65";
const objects = 100;
let own: OwnHosts;
let directory: string;
let snapshot: string;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "quorum-recover-test-"));
  own = await OwnHosts.make({ name: "f-killed", hosts: { [host]: "10.210.0.65" } }, console.log);
  await own.up();
  await createConfigMaps(own, "keep", objects);
  snapshot = await saveSnapshot(own, host, directory, "keep.db");
});

afterAll(async () => {
  await own.remove();
  rmSync(directory, { recursive: true, force: true });
});

const steps = [
  "checks the machine",
  "stops etcd",
  "restores the data",
  "starts etcd with one member",
  "labels, taints",
  "records the end of the recovery",
];

describe("recover killed by SIGKILL", () => {
  test.each(steps)("as it %s: rerun, it reaches the same state", async (step) => {
    const whole = await stateOf(own, host);
    await own.ssh(host, breakLog);
    await killAtOutput(
      ["control-plane", "recover", "--from", snapshot, ...own.flags()],
      new RegExp(`\\d/\\d ${host}: ${step}`),
    );
    const { seconds } = await own.operate("recover", "--from", snapshot);
    expect(await stateOf(own, host)).toBe(whole);
    expect(await missingObjects(own, "keep", objects)).toEqual([]);
    console.log(`killed as it ${step}; the run after it took ${Math.round(seconds)} s`);
  });
});
