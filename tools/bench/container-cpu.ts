import { readdirSync, readFileSync } from "node:fs";
import type { OwnHosts } from "../../test/e2e/support/own-hosts.ts";

/** Unit of all times in /proc on Linux, regardless of the kernel's tick rate. */
const ticksPerSecond = 100;

interface Pod {
  readonly status: Readonly<Record<"containerStatuses" | "initContainerStatuses", readonly Status[] | undefined>>;
}

interface Status {
  readonly name: string;
  readonly containerID?: string;
}

/** Runtime IDs by container name for an app's pods in namespace `apps`, including sidecars. */
export async function containersOf(own: OwnHosts, app: string): Promise<Map<string, string>> {
  const response = await own.kubectl(["get", "pods", "-n", "apps", "-l", `app=${app}`, "-o", "json"]);
  const { items } = JSON.parse(response) as { items: readonly Pod[] };
  const found = items.flatMap(({ status: { containerStatuses = [], initContainerStatuses = [] } }) =>
    [...containerStatuses, ...initContainerStatuses].flatMap(({ name, containerID }): [string, string][] =>
      containerID === undefined ? [] : [[name, containerID.replace(/^.*:\/\//, "")]],
    ),
  );
  return new Map(found);
}

/**
 * CPU time that a container's processes have used so far, in seconds, with a resolution of 10 ms. Local hosts share this machine's
 * processes, so there is no need to query a kubelet, whose metrics are several seconds old.
 *
 * @throws if the container has no running process
 */
export function cpuSeconds(container: string): number {
  return sumOverProcesses(container, "stat", ticksOf) / ticksPerSecond;
}

/** Memory of a container's processes without mapped files, which containers of the same image share. */
export function anonymousMiB(container: string): number {
  return sumOverProcesses(container, "status", (text) => Number(/^RssAnon:\s+(\d+)/m.exec(text)?.[1])) / 1024;
}

/** @param file in each process' directory of /proc */
function sumOverProcesses(container: string, file: string, valueOf: (text: string) => number): number {
  const values = readdirSync("/proc").flatMap((process) => {
    if (!/^\d+$/.test(process)) return [];
    try {
      if (!readFileSync(`/proc/${process}/cgroup`, "utf8").includes(container)) return [];
      return [valueOf(readFileSync(`/proc/${process}/${file}`, "utf8"))];
    } catch {
      // It ended between the two looks.
      return [];
    }
  });
  if (values.length === 0) throw new Error(`no process of container ${container} runs on this machine`);
  return values.reduce((sum, item) => sum + item, 0);
}

/** User and system time from /proc/PID/stat, in ticks. The process name before them may contain spaces and brackets. */
export function ticksOf(stat: string): number {
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return Number(fields[11]) + Number(fields[12]);
}
