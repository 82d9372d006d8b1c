import { existsSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ensureDir } from "../system/paths.ts";
import { attempt } from "../plan/util/index.ts";

const root = "/sys/fs/cgroup";

/** The mounted cgroup hierarchies: one for each controller (v1), or a single one (v2). */
function hierarchies(type = "cgroup"): string[] {
  if (existsSync(join(root, "cgroup.controllers"))) return [root];
  const mounts = readFileSync("/proc/self/mounts", "utf8").split("\n");
  return mounts
    .map((line) => line.split(" "))
    .filter((f) => f[2] === type)
    .flatMap((f) => (f[1] === undefined ? [] : [f[1]]));
}

/** Creates the host's cgroup in every hierarchy. @returns the cgroup directories to add a process to */
export function createCgroups(name: string): string[] {
  return hierarchies().map((hierarchy) => {
    let parent = hierarchy;
    for (const level of ["quorum", name]) {
      const directory = ensureDir(join(parent, level));
      for (const file of ["cpuset.cpus", "cpuset.mems"]) {
        // In v1 a new cpuset is empty, and accepts no process until it has CPUs and memory nodes.
        if (
          hierarchy !== root &&
          existsSync(join(directory, file)) &&
          readFileSync(join(directory, file), "utf8").trim() === ""
        ) {
          writeFileSync(join(directory, file), readFileSync(join(parent, file), "utf8"));
        }
      }
      if (hierarchy === root) {
        const controllers = readFileSync(join(parent, "cgroup.controllers"), "utf8").trim().split(/\s+/);
        for (const controller of controllers) {
          // A cgroup that contains processes cannot delegate this controller; the kubelet reports it if it is missing.
          attempt(() => writeFileSync(join(parent, "cgroup.subtree_control"), `+${controller}`));
        }
      }
      parent = directory;
    }
    // In v2 only leaf cgroups can contain processes, and pods get sibling leaves.
    return hierarchy === root ? ensureDir(join(parent, "system")) : parent;
  });
}

function subfolders(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => join(directory, entry.name));
}

/**
 * Hierarchies where runc may have created cgroups for the host's pods: the host's own, and the unified hierarchy that
 * some v1 machines mount too.
 */
const allHierarchies = () => [...new Set([...hierarchies(), ...hierarchies("cgroup2")])];

/** All processes in the host's cgroups, including those of pods. */
function hostProcesses(name: string): number[] {
  const found = new Set<number>();
  const visit = (directory: string) => {
    if (!existsSync(directory)) return;
    try {
      for (const line of readFileSync(join(directory, "cgroup.procs"), "utf8").split("\n"))
        if (line !== "") found.add(Number(line));
      subfolders(directory).forEach(visit);
    } catch {
      // The cgroup was removed during the read, so it has no processes.
    }
  };
  for (const hierarchy of allHierarchies()) visit(join(hierarchy, "quorum", name));
  return [...found];
}

/** Kills only the processes in the host's cgroups. */
export async function endHostProcesses(name: string): Promise<void> {
  for (let round = 0; round < 100; round++) {
    const processes = hostProcesses(name);
    if (processes.length === 0) return;
    for (const pid of processes) {
      // The process may have exited already.
      attempt(() => process.kill(pid, "SIGKILL"));
    }
    await sleep(100);
  }
  throw new Error(`processes of host ${name} do not exit: ${hostProcesses(name).join(", ")}; check them with ps`);
}

/** Removes the host's cgroups, and the shared parent cgroup with the last host. */
export async function removeCgroups(name: string): Promise<void> {
  // A cgroup is busy for a moment after its last process ended.
  for (let round = 0; round < 50 && allHierarchies().some((h) => existsSync(join(h, "quorum", name))); round++) {
    tryRemove(name);
    await sleep(100);
  }
}

function tryRemove(name: string): void {
  const remove = (directory: string) => {
    if (!existsSync(directory)) return;
    subfolders(directory).forEach(remove);
    // If it is busy, the caller retries.
    attempt(() => rmdirSync(directory));
  };
  for (const hierarchy of allHierarchies()) {
    remove(join(hierarchy, "quorum", name));
    const shared = join(hierarchy, "quorum");
    if (existsSync(shared) && subfolders(shared).length === 0) remove(shared);
  }
}
