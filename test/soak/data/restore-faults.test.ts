import { spawn } from "node:child_process";
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { projectRoot } from "../../../src/system/paths.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { eventually, kubectl, pods, quorum, refusal, succeed } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";

const stack = new OwnStack("faults");
const volume = (mountPath: string) => ({ mountPath, storageGiB: 1, backup: true });
let server: ResticServer;
let sections: Record<string, unknown>;

beforeAll(async () => {
  await ensureImages(["restic", "busybox"], console.log);
  // The limit makes a restore last. Without its cache, the server sees the files that the tests delete.
  server = await startResticServer(18_021, "--bwlimit", "2M", "--cache-objects=false");
  sections = {
    images: { ...stack.images, builds: {}, digests: "allowed" },
    services: {
      store: {
        image: "busybox",
        command: ["sh", "-c", "trap exit TERM; busybox httpd -f -p 8080 & wait"],
        port: 8080,
        gracePeriodSeconds: 10,
        resources: { cpuMillis: 10 },
        secrets: { generated: { KEY: "app/password" } },
        volumes: { data: volume("/data"), notes: volume("/notes") },
      },
    },
    security: { generatedSecrets: { app: {} } },
    backup: { repository: server.repository, password: "correct horse battery staple" },
  };
  await stack.up(sections);
  await inStore(
    "echo note >/notes/a; mkdir /data/fixed; echo 1 >/data/fixed/a; chmod 555 /data/fixed; head -c 20000000 /dev/urandom >/data/large",
  );
  await succeed(typed("backup run all"));
});
afterAll(async () => {
  await kubectl(["delete", "namespace", stack.apps]);
  await stack.down();
  server.stop();
});

const flags = () => stack.flags(sections).slice(0, 4);
const typed = (line: string) => [...line.split(" "), ...flags()];
const inStore = async (script: string) =>
  (await succeed(["exec", "store", ...flags(), "--", "sh", "-c", script])).stdout;
const checksum = () => inStore("sha256sum /data/large");
const repository = () => join(server.folder, "faults.store-data");

it("another stack with the same namespace reads and changes nothing", async () => {
  const key = await inStore("echo $KEY");
  const other = ["--stack", "staging", ...flags().slice(2)];
  for (const words of [
    ["exec", "store", ...other, "--", "ls"],
    ["secret", "rotate", "app", ...other],
  ])
    expect(refusal(await quorum(words))).toContain("which belongs to stack faults");
  expect(await inStore("echo $KEY")).toBe(key);
});

it("a restore that was killed keeps its service stopped, until it is finished", async () => {
  const before = await checksum();
  const restore = "backup restore store/data --overwrite --yes";
  await inStore("rm /data/large");
  const command = spawn("node", [join(projectRoot, "src/cli/launch.js"), ...typed(restore)], { cwd: projectRoot });
  const output = text(command.stdout);
  const job = ["job/restore-store-data", "-n", stack.apps];
  const isCopying = async () => (await kubectl(["logs", ...job])).includes("restoring snapshot") || undefined;
  await eventually("the copy", 120, isCopying).finally(() => command.kill("SIGINT"));
  expect(await output).toContain("the restore is unfinished, so the service stays stopped");
  await kubectl(["delete", "pod", "-n", stack.apps, "-l", "job-name=restore-store-data", "--grace-period=1"]);
  await kubectl(["wait", ...job, "--for=condition=Failed", "--timeout=60s"]);

  const status = await quorum(typed("status"));
  expect(status.stdout).toContain(`to finish it, run npx quorum ${restore} --stack faults`);
  expect(status.code).toBe(1);
  const notes = await quorum(typed("backup restore store/notes --overwrite --yes"));
  expect(notes.stdout).toContain("store/notes: restored");
  expect(notes).toMatchObject({ code: 1, stdout: expect.stringContaining("deployment store stays stopped") as string });
  expect(refusal(await stack.tryUp(sections))).toContain("is stopped by an unfinished restore");
  expect(refusal(await quorum(typed("down")))).toContain("is stopped by an unfinished restore");
  await stack.up(sections, "--target", "CronJob/*");
  expect(await pods("store", stack.apps)).toEqual([]);

  expect((await succeed(typed(restore))).stdout).toContain("resuming an incomplete restore");
  expect(await checksum()).toBe(before);
  expect((await succeed(typed("backup list store/data"))).stdout).toContain("resumed");
  await succeed(typed("status"));
  await stack.up(sections);
});

it("a restore from a damaged repository leaves the service on its data", async () => {
  const before = await checksum();
  const packs = readdirSync(join(repository(), "data"), { recursive: true, encoding: "utf8" })
    .map((name) => join(repository(), "data", name))
    .filter((file) => statSync(file).size > 1_000_000);
  for (const pack of packs) writeFileSync(pack, readFileSync(pack).fill(0, 500_000, 500_002));
  const { code, stdout } = await quorum(typed("backup restore store/data --overwrite --yes"));
  expect(stdout).toContain("cannot be read completely, so nothing is replaced");
  expect(code).toBe(1);
  expect(await checksum()).toBe(before);
});

it("the scheduled backup fails once after its repository was deleted", async () => {
  rmSync(repository(), { recursive: true });
  const scheduled = async (name: string) => {
    await kubectl(["create", "job", name, "--from=cronjob/backup-store-data", "-n", stack.apps]);
    const status = ["get", `job/${name}`, "-n", stack.apps, "-o", "jsonpath={.status.conditions[*].type}"];
    const end = await eventually("its end", 180, async () => /Complete|Failed/.exec(await kubectl(status))?.[0]);
    return `${end}: ${await kubectl(["logs", `job/${name}`, "-n", stack.apps])}`;
  };
  expect(await scheduled("first")).toMatch(/^Failed: .*the earlier backups are lost/s);
  expect(await scheduled("second")).toMatch(/^Complete: .*saved the files/s);
});
