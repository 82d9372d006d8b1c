import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import type { GroupName } from "../../../tools/soak/groups.ts";
import { runFiles } from "../../../tools/soak/schedule.ts";

/** @returns the starts of fixtures and files; `b+a` means that b started while a ran */
async function steps(paths: string, { fails = "", interrupts = "" } = {}): Promise<string> {
  const [seen, running, prepared] = [[] as string[], new Set<string>(), new Set<string>()];
  const files = paths.split(" ").map((path) => {
    const [group, name] = path.split("/") as [GroupName, string];
    return { path, group, name };
  });
  await runFiles(files, {
    prepare: async (group) => void prepared.add(group),
    start: async (fixture) => {
      seen.push(fixture.toUpperCase());
      if (fixture === interrupts) throw new Error("interrupted");
    },
    runFile: async ({ group, name }, onWait) => {
      expect(prepared).toContain(group);
      seen.push([name, ...running].join("+"));
      running.add(name);
      await setImmediate();
      if (onWait !== undefined && name !== fails) {
        seen.push("waits");
        onWait();
        for (let turn = 0; turn < 20; turn++) await setImmediate();
      }
      running.delete(name);
      if (name === interrupts) throw new Error("interrupted");
      return name !== fails;
    },
  }).catch((error: unknown) => seen.push((error as Error).message));
  expect([...running]).toEqual([]);
  return seen.join(" ");
}

it("starts stack dev once for all groups, and stops it for files with their own hosts", async () => {
  expect(await steps("apps/a mesh/b mesh/ingress servers/c data/d no-cluster/e")).toBe(
    "e DEV a ingress d REGISTRY b REGISTRY c",
  );
});

it("starts stack dev again after a failure", async () => {
  expect(await steps("data/a data/b data/c", { fails: "a" })).toBe("DEV a DEV b c");
});

it("runs two files without a cluster at a time, except for the serial ones", async () => {
  expect(await steps("no-cluster/a no-cluster/etcd-maintenance no-cluster/b no-cluster/c")).toBe(
    "etcd-maintenance a b+a c+b",
  );
});

it("runs only the allowed files beside a wait, once it has begun", async () => {
  expect(await steps("apps/accepted apps/diagnosis apps/foreign-apps")).toBe(
    "DEV foreign-apps waits accepted+foreign-apps diagnosis",
  );
});

it("keeps the hosts of a waiting file when another fails", async () => {
  expect(await steps("mesh/a mesh/b mesh/long-requests", { fails: "a" })).toBe(
    "REGISTRY long-requests waits a+long-requests b+long-requests",
  );
});

it("goes on if a file fails before its wait", async () => {
  expect(await steps("mesh/a mesh/long-requests", { fails: "long-requests" })).toBe(
    "REGISTRY long-requests REGISTRY a",
  );
});

it("starts nothing after an interruption, and leaves no file running", async () => {
  expect(await steps("data/a", { interrupts: "dev" })).toBe("DEV interrupted");
  expect(await steps("mesh/a mesh/b mesh/long-requests", { interrupts: "a" })).toBe(
    "REGISTRY long-requests waits a+long-requests interrupted",
  );
});
