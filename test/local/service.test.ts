import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stateDir } from "../../src/system/paths.ts";
import { isProcessAlive } from "../../src/system/lock.ts";
import { afterEach, describe, expect, test, vi } from "vitest";
import {
  anyServiceRuns,
  logFile,
  logTail,
  serviceListens,
  servicePid,
  serviceState,
  startService,
  stopService,
  type BackgroundService,
} from "../../src/local/background-service.ts";
import { hangMillis } from "../support/hang-timeout.ts";

const name = `test-${process.pid}`;
const shell = (script: string, ready: () => Promise<boolean> = () => Promise.resolve(true)): BackgroundService => ({
  name,
  command: "/bin/sh",
  args: ["-c", script],
  ready,
  readySeconds: hangMillis / 1000,
});

afterEach(async () => {
  await stopService(name);
  rmSync(logFile(name), { force: true });
});

describe("a service of the local run", () => {
  test("starts once, keeps running, and is stopped by its PID", async () => {
    expect(await startService(shell("exec sleep 1200"))).toBe(true);
    const pid = servicePid(name);
    expect(await startService(shell("exec sleep 1200"))).toBe(false);
    expect(servicePid(name)).toBe(pid);
    await stopService(name);
    expect(serviceState(name)).toBe("stopped");
    expect(isProcessAlive(pid ?? 0)).toBe(false);
  });

  test("starts once if two builds ask for it at the same time", async () => {
    const started = await Promise.all([1, 2].map(() => startService(shell("exec sleep 60"))));
    expect(started).toEqual([true, false]);
  });

  test("counts as running for another checkout until its process exits, regardless of its record", async () => {
    const directory = mkdtempSync(join(tmpdir(), "quorum-services-"));
    expect(anyServiceRuns(directory)).toBe(false);
    await startService(shell("exec sleep 1200"));
    cpSync(join(stateDir, "services", `${name}.json`), join(directory, "services", "host-a.json"));
    expect(anyServiceRuns(directory)).toBe(true);
    await stopService(name);
    expect(anyServiceRuns(directory)).toBe(false);
    rmSync(directory, { recursive: true });
  });

  test("is restarted when its command changes", async () => {
    await startService(shell("exec sleep 1200"));
    const pid = servicePid(name);
    expect(await startService(shell("exec sleep 1201"))).toBe(true);
    expect(servicePid(name)).not.toBe(pid);
  });

  test("is distinguished from another process that listens on a port", async () => {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, "127.0.0.1", resolve));
    const { port } = other.address() as AddressInfo;
    const script =
      "require('net').createServer().listen(0, '127.0.0.1', function () { console.log('port ' + this.address().port) })";
    const answer = () => /port (\d+)/.exec(logTail(name))?.[1];
    await startService({
      name,
      command: process.execPath,
      args: ["-e", script],
      ready: () => Promise.resolve(answer() !== undefined),
      readySeconds: hangMillis / 1000,
    });
    expect(serviceListens(name, Number(answer()))).toBe(true);
    expect(serviceListens(name, port)).toBe(false);
    other.close();
  });

  test("that dies during startup is reported with the last lines of its log", async () => {
    const dying = startService(shell("echo the-reason >&2; exit 3", () => Promise.resolve(false)));
    await expect(dying).rejects.toThrow(
      new RegExp(`${name} exited during its start; .*${name}\\.log:\\n.*the-reason`, "s"),
    );
    expect(serviceState(name)).toBe("died");
  });

  test("that never responds is reported with its log", async () => {
    const never = () => vi.waitUntil(() => logTail(name).includes("godot"), hangMillis).then(() => false);
    const silent = startService({ ...shell("echo waiting-for-godot; exec sleep 1200", never), readySeconds: 2 });
    await expect(silent).rejects.toThrow(/did not respond within 2 s.*waiting-for-godot/s);
  });
});
