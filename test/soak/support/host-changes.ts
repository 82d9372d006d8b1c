import { readFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { servicePid } from "../../../src/local/background-service.ts";
import { failoverMillis, writeProblems, virtualAddress } from "../../e2e/support/host-loss.ts";
import { killAtOutput } from "../../e2e/support/kill-command.ts";
import type { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually, succeed } from "../../e2e/support/quorum.ts";
import { projectRoot } from "../../../src/system/paths.ts";

/** Shared helpers for the tests that change hosts. */

export const say = (line: string): void => void process.stderr.write(`${line}\n`);

const guide = readFileSync(join(projectRoot, "docs/clusters/control-plane-operations.md"), "utf8");
/** The guide's commands that reset a host. */
export const [, resetBlock = ""] = /^### Reset a host\n[^]*?^```sh\n([^]*?)^```/m.exec(guide) ?? [];

/**
 * Waits until `plan` reports this for the running cluster. It gives hosts five seconds to respond, which a busy machine
 * can miss.
 */
export async function expectPlan(own: OwnHosts, line: RegExp): Promise<void> {
  await eventually(`a plan with ${String(line)}`, 300, async () => {
    const { stdout } = await succeed(["plan", "--stack", own.name, "--config-file", own.stackFile()]);
    expect(/^cluster .*/m.exec(stdout)?.[0]).toMatch(line);
    return true;
  });
}

/** Waits until etcd lists this many members, and all respond. @param asked a host whose member remains */
export async function expectMembers(own: OwnHosts, asked: string, count: number): Promise<void> {
  await eventually(`${count} healthy members`, 300, async () => {
    expect((await own.members(asked)).followers).toHaveLength(count - 1);
    return true;
  });
}

/** The numbers of voters that etcd reported from step to step of an operation. */
export function votersOf(output: string): number[] {
  const counts = [...output.matchAll(/^ {2}\d+ of (\d+) etcd members are healthy/gm)].map(([, count]) => Number(count));
  return counts.filter((count, index) => count !== counts[index - 1]);
}

/** Running hosts that have the API's address. From the kernel's tables: logins would take long enough to see it before and after a move. */
function holders(own: OwnHosts): string[] {
  return own.everyHost.flatMap(({ name }) => {
    const pid = servicePid(`host-${name}`);
    try {
      const table = pid === undefined ? "" : readFileSync(`/proc/${pid}/net/fib_trie`, "utf8");
      return table.includes(`|-- ${virtualAddress}\n`) ? [name] : [];
    } catch (error) {
      // It was turned off just now.
      if (["ENOENT", "ESRCH", "EINVAL"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
      throw error;
    }
  });
}

export interface Expectations {
  /** Whether the cluster has one API server, and the change restarts it: writes then pause for as long as it takes to start. @default false */
  readonly restartsOnlyServer?: boolean;
}

/**
 * Changes a cluster under constant writes: none is lost, no pause is longer than a failover, and at no second two hosts have the API's
 * address. None has it only while it moves.
 */
export async function underWrites<Result>(
  own: OwnHosts,
  what: string,
  change: () => Promise<Result>,
  { restartsOnlyServer = false }: Expectations = {},
): Promise<Result> {
  const moving = readFileSync(own.stackFile(), "utf8").includes(virtualAddress);
  const writer = await own.write({ namespace: `writer-${Date.now()}`, pauseMillis: 200 });
  const seen: { readonly at: string; readonly names: readonly string[] }[] = [];
  const watch = setInterval(() => seen.push({ at: new Date().toISOString(), names: holders(own) }), 1000);
  try {
    const result = await change();
    await writer.progress(5, 60);
    const pause = writer.longestGap();
    const gap = Math.round(pause.millis);
    const vacant = seen.filter(({ names }) => names.length === 0).length;
    say(
      `${what}: ${Math.round(writer.now() / 1000)} s at load ${Math.round(loadavg()[0] ?? 0)}, ${writer.acknowledged.length} writes, ` +
        `longest pause ${gap} ms${moving ? `, no holder of the address at ${vacant} of ${seen.length} seconds` : ""}`,
    );
    expect(await writeProblems(writer)).toEqual([]);
    // Soft assertions: they fail the test but let it continue, so that the next test has the cluster that it expects.
    const shared = seen.filter(({ names }) => names.length > 1);
    expect.soft(shared, "holders of the address").toEqual([]);
    if (moving) expect.soft(holders(own), "holders of the address at the end").toHaveLength(1);
    const from = new Date(Date.now() - writer.now() + pause.at).toISOString();
    const reasons = new Set(
      writer.failed.flatMap(({ at, reason }) => (at >= pause.at && at < pause.at + gap ? [reason] : [])),
    );
    if (!restartsOnlyServer)
      expect.soft(gap, `longest pause, from ${from}: ${[...reasons].join("; ")}`).toBeLessThan(failoverMillis);
    return result;
  } finally {
    clearInterval(watch);
    await writer.stop();
  }
}

export interface ResizeStory extends Expectations {
  /** Options of the command. */
  readonly words?: readonly string[];
  /** Text that identifies the steps at which it is killed, one run for each, before the run that completes. */
  readonly killedAt?: readonly string[];
  readonly afterKill?: () => Promise<void>;
}

/** Runs `resize` under writes, and once more to see that nothing is left. @returns what its last complete run printed */
export async function resize(own: OwnHosts, story: ResizeStory = {}): Promise<string> {
  const { words = [], killedAt = [], afterKill } = story;
  const run = async () => {
    for (const step of killedAt) {
      await killAtOutput(
        ["control-plane", "resize", ...words, ...own.flags()],
        new RegExp(`^(?=\\d+/\\d+ |step ).*${step}`, "m"),
        250,
      );
      say(`killed at "${step}"`);
      await afterKill?.();
    }
    return own.operate("resize", ...words);
  };
  const { stdout } = await underWrites(own, "resize", run, story);
  expect((await own.operate("resize")).stdout).toContain("there is nothing to resize");
  return stdout;
}

/** The files of Kubernetes, of etcd's data and of recorded steps on a host, without the host's name, to compare hosts with each other. */
export async function filesOf(own: OwnHosts, host: string): Promise<string> {
  const files = await own.ssh(
    host,
    `find /etc/kubernetes /etc/cni/net.d -type f | grep -v -e '\\.old$' -e /tmp/; ls -d /var/lib/*etcd*/member /var/lib/quorum/steps/*.sha256 2>/dev/null; true`,
  );
  return files.replaceAll(host, "HOST").split("\n").sort().join("\n");
}

/** Starts a pod on a host. @returns a function that returns what changes if the pod or its container is replaced */
export async function podOn(own: OwnHosts, host: string): Promise<() => Promise<string>> {
  const name = `stays-${host}`;
  const overrides = JSON.stringify({ spec: { nodeName: host } });
  await own.kubectl(["run", name, "--image=localhost:5000/pause:3.10.2", `--overrides=${overrides}`]);
  await own.kubectl(["wait", "--for=condition=Ready", `pod/${name}`, "--timeout=180s"]);
  return () => identityOf(own, name);
}

export function identityOf(own: OwnHosts, pod: string, namespace = "default"): Promise<string> {
  const container = "{.status.containerStatuses[0].containerID} {.status.containerStatuses[0].restartCount}";
  return own.kubectl(["get", "pod", pod, "--namespace", namespace, `--output=jsonpath={.metadata.uid} ${container}`]);
}
