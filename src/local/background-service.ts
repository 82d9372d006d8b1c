import { spawn } from "node:child_process";
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { attempt } from "../plan/util/index.ts";
import { ensureDir, stateDir } from "../system/paths.ts";
import { processStartTime, isProcessAlive, withLock } from "../system/lock.ts";
import { lastLines } from "../system/process.ts";
import { readJsonFile } from "../system/files.ts";

/** A background process of the local cluster that outlives the command that started it. */
export interface BackgroundService {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Record<string, string>;
  /** Resolves to true once the service responds. */
  readonly ready: () => Promise<boolean>;
  /** @default 30 */
  readonly readySeconds?: number;
}

export type ServiceState = "running" | "died" | "stopped";

interface ProcessRecord {
  readonly pid: number;
  /** Start time of the process, or "gone" if it exited immediately. */
  readonly began: string;
  readonly commandLine: string;
}

const recordFile = (name: string) => join(ensureDir(join(stateDir, "services")), `${name}.json`);
export const logFile = (name: string) => join(ensureDir(join(stateDir, "logs")), `${name}.log`);

function readRecord(file: string): ProcessRecord | undefined {
  return attempt(() => readJsonFile<ProcessRecord>(file));
}

function runningPid(file: string): number | undefined {
  const record = readRecord(file);
  return record !== undefined && processStartTime(record.pid) === record.began ? record.pid : undefined;
}

/** The service's process ID, while it is running. */
export function servicePid(name: string, directory = stateDir): number | undefined {
  return runningPid(join(directory, "services", `${name}.json`));
}

/** Services that were started and not stopped since. */
export function serviceNames(): string[] {
  const directory = join(stateDir, "services");
  return existsSync(directory) ? readdirSync(directory).map((file) => file.replace(/\.json$/, "")) : [];
}

/** Whether any service of this state directory is still running; the directory may belong to another checkout. */
export function anyServiceRuns(directory: string): boolean {
  const services = join(directory, "services");
  return existsSync(services) && readdirSync(services).some((file) => runningPid(join(services, file)) !== undefined);
}

export function serviceState(name: string): ServiceState {
  if (servicePid(name) !== undefined) return "running";
  return readRecord(recordFile(name)) === undefined ? "stopped" : "died";
}

/** Whether this service's process is the one listening on a TCP port of IPv4 loopback. */
export function serviceListens(name: string, port: number): boolean {
  const pid = servicePid(name);
  if (pid === undefined) return false;
  const local = `0100007F:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  const listening = "0A";
  const sockets = readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .filter((fields) => fields[1] === local && fields[3] === listening)
    .map((fields) => `socket:[${fields[9]}]`);
  const directory = `/proc/${pid}/fd`;
  return readdirSync(directory).some((file) => sockets.includes(linkTarget(join(directory, file))));
}

function linkTarget(path: string): string {
  // It may have been closed since the directory was read.
  return attempt(() => readlinkSync(path)) ?? "";
}

/** The last lines of a service's log, for the error message when it exits. */
export function logTail(name: string, count = 12): string {
  return existsSync(logFile(name)) ? lastLines(readFileSync(logFile(name), "utf8"), count).join("\n") : "(no log)";
}

/**
 * Starts the service unless it already runs, and waits until it responds.
 * @returns whether it was started now.
 * @throws with the service's name and the end of its log if it exits or does not respond in time
 */
export function startService(service: BackgroundService): Promise<boolean> {
  // A second process would overwrite the record of the first, which could then never be stopped.
  return withLock(`${logFile(service.name)}.lock`, () => startUnlessRunning(service));
}

async function startUnlessRunning(service: BackgroundService): Promise<boolean> {
  const commandLine = JSON.stringify([service.command, ...service.args]);
  let pid = servicePid(service.name);
  const started = pid === undefined || readRecord(recordFile(service.name))?.commandLine !== commandLine;
  if (started) {
    if (pid !== undefined) await stopService(service.name);
    const log = openSync(logFile(service.name), "a");
    const child = spawn(service.command, service.args, {
      detached: true,
      stdio: ["ignore", log, log],
      env: { ...process.env, ...service.env },
      cwd: "/",
    });
    closeSync(log);
    const failure = await new Promise<Error | undefined>((resolve) => {
      child.once("error", resolve);
      child.once("spawn", () => resolve(undefined));
    });
    if (failure !== undefined || child.pid === undefined)
      throw new Error(`${service.name} could not be started: ${failure?.message}`);
    child.unref();
    pid = child.pid;
    // Also record a process that has already exited, so that the failure is visible.
    const record: ProcessRecord = { pid, began: processStartTime(pid) ?? "gone", commandLine };
    writeFileSync(recordFile(service.name), JSON.stringify(record));
  }
  const deadline = Date.now() + (service.readySeconds ?? 30) * 1000;
  while (!(await service.ready())) {
    if (pid === undefined || !isProcessAlive(pid)) {
      throw new Error(
        `${service.name} exited during its start; the last lines of ${logFile(service.name)}:\n${logTail(service.name)}`,
      );
    }
    if (Date.now() > deadline) {
      throw new Error(
        `${service.name} is running but did not respond within ${service.readySeconds ?? 30} s; the last lines of ${logFile(service.name)}:\n${logTail(service.name)}`,
      );
    }
    await sleep(100);
  }
  return started;
}

/** Stops the service that this checkout started, by process ID: gracefully first, then by force. */
export async function stopService(name: string, graceSeconds = 10): Promise<void> {
  const pid = servicePid(name);
  if (pid !== undefined) {
    process.kill(pid, "SIGTERM");
    const deadline = Date.now() + graceSeconds * 1000;
    while (servicePid(name) !== undefined && Date.now() < deadline) await sleep(50);
    const remaining = servicePid(name);
    if (remaining !== undefined) process.kill(remaining, "SIGKILL");
    while (servicePid(name) !== undefined) await sleep(20);
  }
  rmSync(recordFile(name), { force: true });
}
