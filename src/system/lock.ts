import { existsSync, linkSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, userInfo } from "node:os";
import { join } from "node:path";
import { attempt, parseJson } from "../plan/util/index.ts";
import type { Workspace } from "./files.ts";
import { pause } from "./process.ts";

interface Holder {
  readonly pid: number;
  /** Start time of the process in kernel ticks: distinguishes it from a later process with the same PID. */
  readonly began: string | undefined;
  readonly since: string;
}

/**
 * Prevents concurrent runs of a stack on this machine, even before there is a cluster to hold a Lease.
 * Takes over a lock whose process has exited.
 *
 * @returns the lock, which is released when it is disposed
 * @throws with the process that holds the lock
 */
export function takeLock(workspace: Workspace, stack: string): Disposable {
  const taken = tryStackLock(workspace, stack);
  if (typeof taken === "function") return { [Symbol.dispose]: taken };
  throw new Error(`${inProgress(stack, taken)}; wait until it ends, or end it with kill ${taken.pid}`);
}

/** The same, but it first waits up to this many seconds for the other run, and says so. */
export async function awaitLock(
  workspace: Workspace,
  stack: string,
  seconds: number,
  log: (line: string) => void,
): Promise<Disposable> {
  let awaited: number | undefined;
  for (const ends = performance.now() + seconds * 1000; performance.now() < ends; await pause(200)) {
    const taken = tryStackLock(workspace, stack);
    if (typeof taken === "function") return { [Symbol.dispose]: taken };
    if (taken.pid !== awaited) log(`${inProgress(stack, taken)}; waiting up to ${seconds} s for it`);
    awaited = taken.pid;
  }
  return takeLock(workspace, stack);
}

const inProgress = (stack: string, { pid, since }: Holder): string =>
  `another run of stack ${stack} is in progress (process ${pid}, since ${since})`;

function tryStackLock({ stateDir }: Workspace, stack: string): ReturnType<typeof tryLock> {
  mkdirSync(stateDir, { recursive: true });
  return tryLock(join(stateDir, `${stack}.lock`));
}

/** Runs `work` under a machine-wide lock; other processes wait without a timeout. */
export async function withLock<Result>(file: string, work: () => Promise<Result>): Promise<Result> {
  let taken = tryLock(file);
  for (; typeof taken !== "function"; taken = tryLock(file)) await pause(200);
  try {
    return await work();
  } finally {
    taken();
  }
}

function tryLock(file: string): (() => void) | Holder {
  const content = JSON.stringify({
    pid: process.pid,
    began: processStartTime(process.pid),
    since: new Date().toISOString(),
  } satisfies Holder);
  while (!createAtomically(file, content)) {
    const holder = readHolder(file);
    if (holder === "released") continue;
    if (holder !== "dead") return holder;
    // Under a second lock, and read again: another process may have replaced the dead one's lock with its own.
    const removing = tryLock(`${file}.dead`);
    if (typeof removing !== "function") return removing;
    if (readHolder(file) === "dead") rmSync(file, { force: true });
    removing();
  }
  let isHeld = true;
  // After the first call, the file may be another process's.
  return () => {
    if (isHeld) rmSync(file, { force: true });
    isHeld = false;
  };
}

/** Creates a file that others never see without its content. @returns false if it exists */
function createAtomically(file: string, content: string): boolean {
  const whole = `${file}.${process.pid}`;
  writeFileSync(whole, content);
  try {
    linkSync(whole, file);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST" || existsSync(file)) return false;
    // Some shared folders have no hard links.
    writeFileSync(file, content, { flag: "wx" });
    return true;
  } finally {
    rmSync(whole, { force: true });
  }
}

/** Identifies this run to other users. */
export function runIdentity(): string {
  return `${hostname()}/${process.pid}/${userName()}`;
}

/** Identifies this boot of this machine, the scope in which PIDs are valid; undefined outside Linux. Hostnames are not unique enough. */
export function machineToken(): string | undefined {
  return attempt(() => readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim());
}

/** Whether the run with this identity and machine token was a process on this machine that has exited. */
export function runIsDead(identity: string, machine: string | undefined): boolean {
  const [host, pid] = identity.split("/");
  if (machine === undefined || machine !== machineToken() || host !== hostname()) return false;
  return pid !== undefined && !isProcessAlive(Number(pid));
}

/** Whether a process is still running; a zombie is not. */
export function isProcessAlive(pid: number): boolean {
  if (existsSync("/proc/self/stat")) return processStartTime(pid) !== undefined;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** Removes entries named `<prefix>-<pid>-…` whose process has exited: a killed run cannot clean up its secrets. */
export function removeLeftovers(directory: string, prefix: string): void {
  for (const name of readdirSync(directory)) {
    const [kind, pid] = name.split("-");
    if (kind === prefix && /^\d+$/.test(pid ?? "") && !isProcessAlive(Number(pid)))
      rmSync(join(directory, name), { recursive: true, force: true });
  }
}

function isAlive(holder: Holder): boolean {
  return isProcessAlive(holder.pid) && (holder.began === undefined || holder.began === processStartTime(holder.pid));
}

function readHolder(file: string): Holder | "released" | "dead" {
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT" ? "released" : "dead";
  }
  // After a power loss, the file can be incomplete.
  const holder = attempt(() => parseJson(text, file) as Holder);
  if (holder !== undefined && isAlive(holder)) return holder;
  // The holder may have released the lock and exited since the file was read.
  return attempt(() => readFileSync(file, "utf8")) === text ? "dead" : "released";
}

/**
 * Start time of a running process in kernel ticks since boot: distinguishes it from a later process with the same PID.
 * Undefined if the process has exited or there is no /proc, as outside Linux.
 */
export function processStartTime(pid: number): string | undefined {
  const stat = attempt(() => readFileSync(`/proc/${pid}/stat`, "utf8"));
  const fields = stat?.slice(stat.lastIndexOf(")") + 2).split(" ") ?? [];
  return /^[ZX]$/.test(fields[0] ?? "") ? undefined : fields[19];
}

/** Who runs this command, as records name them: in CI, the person who has started it. */
export const personName = (): string => process.env["GITHUB_ACTOR"] ?? process.env["GITLAB_USER_LOGIN"] ?? userName();

export function userName(): string {
  // A container's user may have a UID but no name.
  return attempt(() => userInfo().username) ?? String(process.getuid?.() ?? "unknown");
}
