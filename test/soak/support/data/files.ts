import { globSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import { run, tryRun } from "../../../../src/system/run.ts";
import { file, withRouter } from "../../../e2e/support/rented/internet.ts";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import type { Step } from "../journey/journey.ts";
import type { OnServers } from "../journey/on-servers.ts";
import { advisedIn } from "../journey/shop.ts";

const taint = "example.com/set-aside";
const volume = (mountPath: string) => ({ mountPath, storageGiB: 1, backup: true });

/** A service with two volumes of files. */
export const filesService = {
  image: "busybox:1.37.0",
  kind: "StatefulSet",
  command: ["sh", "-c", "trap exit TERM; httpd -f -p 8080 & wait"],
  port: 8080,
  probes: { command: ["true"] },
  resources: { cpuMillis: 10, memoryMiB: 16 },
  placement: { tolerations: [{ key: taint }] },
  secrets: { generated: { KEY: "files/password" } },
  volumes: { data: volume("/data"), notes: volume("/notes") },
};

const precious = "the only copy of this value";
const repository = file("store/quorum-prod/volumes/prod.data-files-0");
const packs = (): string[] => globSync(join(repository, "data/*/*"));
const restore = "npx quorum backup restore files/data --yes";

/** Backups and restores of files, and their faults. The last steps damage the repository. */
export function fileSteps(step: Step, { shop }: OnServers, server: RentedServer): void {
  const inFiles = async (script: string) =>
    (await shop.typed(`npx quorum exec files -- sh -c ${shellQuote(script)}`)).trim();
  const content = () => inFiles("cd /data && ls -A && sha256sum large fixed/a && cat orders");
  const pods = () => shop.kubectl("get pods -n apps -l app=files -o name");
  const tags = async () => (await shop.snapshots("files/data")).flatMap((snapshot) => snapshot.tags ?? []);

  step("files are backed up encrypted, also on a node that is dedicated to their service", async () => {
    await inFiles(`echo note >/notes/a; cd /data; echo ${precious} >orders
      mkdir -p fixed; echo 1 >fixed/a; chmod 555 fixed; head -c 20000000 /dev/urandom >large`);
    await shop.kubectl(`taint nodes --all ${taint}=files:NoSchedule`);
    await shop
      .shown("npx quorum backup run files/data\nnpx quorum backup run files/notes")
      .finally(() => shop.kubectl(`taint nodes --all ${taint}-`));
    expect(packs().reduce((bytes, pack) => bytes + statSync(pack).size, 0)).toBeGreaterThan(20_000_000);
    expect(packs().filter((pack) => readFileSync(pack).includes(precious))).toEqual([]);
  });

  step("a deleted claim is restored, but only with --yes", async () => {
    const before = await content();
    await shop.kubectl("delete pvc data-files-0 -n apps --wait=false");
    await shop.kubectl("delete pod files-0 -n apps");
    await shop.shown("npx quorum backup restore files/data");
    expect(await shop.kubectl("get jobs -n apps -o name")).not.toContain("restore-data-files-0");
    await shop.shown(restore);
    expect(await content()).toBe(before);
  });

  step("a restore does not touch a volume with files", async () => {
    await inFiles("echo a newer order >/data/orders");
    await shop.exits(1, restore);
    expect(await inFiles("cat /data/orders")).toBe("a newer order");
    await inFiles(`echo ${precious} >/data/orders`);
  });

  step("another stack with the same namespace reads and changes nothing", async () => {
    const key = await inFiles("echo $KEY");
    const other = "--stack staging --config-file Pulumi.prod.yaml";
    for (const command of [`exec files ${other} -- ls /data`, `secret rotate files ${other}`])
      expect(await shop.exits(1, `npx quorum ${command}`)).not.toContain("orders");
    expect(await inFiles("echo $KEY")).toBe(key);
  });

  step("a restore that was killed keeps its service stopped, until the advised command finishes it", async () => {
    const before = await content();
    await inFiles("rm /data/large; echo half >/data/orders; echo changed >/notes/a");
    // On a slow line, the copy lasts ten seconds.
    const line = (...words: string[]) => withRouter("tc", "qdisc", ...words, "dev", server.name, "root");
    await run("nsenter", [...line("add"), ..."tbf rate 16mbit burst 32k latency 50ms".split(" ")]);
    onTestFinished(async () => void (await tryRun("nsenter", line("delete"))));
    const restoring = shop.start(`${restore} --overwrite`);
    const jobLog = () => shop.kubectl("logs job/restore-data-files-0 -n apps 2>&1 || true");
    await restoring.until(async () => (await jobLog()).includes("restoring snapshot"));
    expect(await restoring.signal("INT")).toBe(130);
    await shop.kubectl("delete pod -n apps -l job-name=restore-data-files-0 --grace-period=1");
    await run("nsenter", line("delete"));
    await shop.kubectl("wait job/restore-data-files-0 -n apps --for=condition=Failed --timeout=60s");

    const advice = advisedIn(await shop.exits(1, "npx quorum status"), "backup restore");
    // This volume is restored, but its service must not start.
    await shop.exits(1, "npx quorum backup restore files/notes --overwrite --yes");
    await shop.exits(3, "npx quorum up");
    await shop.exits(3, "npx quorum down --yes");
    await shop.shown("npx quorum up --target 'CronJob/*'");
    expect(await pods()).toBe("");

    await shop.shown(advice);
    expect([await content(), await inFiles("cat /notes/a")]).toEqual([before, "note"]);
    expect(await tags()).toEqual(expect.arrayContaining(["before-restore", "resumed"]));
    await shop.shown("npx quorum status\nnpx quorum up");
  });

  step("a wrong password or a damaged repository fails, and neither data nor a snapshot is deleted", async () => {
    const secret = "secret quorum-volume-backup -n apps";
    const setPassword = (password: string) =>
      shop.kubectl(`patch ${secret} -p '${JSON.stringify({ data: { password } })}'`);
    const password = await shop.kubectl(`get ${secret} -o 'jsonpath={.data.password}'`);
    await setPassword(btoa("another password"));
    await shop.exits(1, "npx quorum backup check files/data").finally(() => setPassword(password));

    const [before, snapshots] = [await content(), readdirSync(join(repository, "snapshots"))];
    for (const pack of packs().filter((each) => statSync(each).size > 1_000_000))
      writeFileSync(pack, readFileSync(pack).fill(0, 500_000, 500_002));
    await shop.exits(1, `${restore} --overwrite`);
    expect(await content()).toBe(before);
    await shop.exits(1, "npx quorum backup check files/data");
    await shop.exits(1, "npx quorum backup run files/data");
    expect(readdirSync(join(repository, "snapshots"))).toEqual(expect.arrayContaining(snapshots));
  });

  step("the scheduled backup fails once after its repository was deleted", async () => {
    rmSync(repository, { recursive: true });
    const runScheduled = async (): Promise<string | undefined> => {
      const name = `scheduled-${Date.now()}`;
      await shop.kubectl(`create job ${name} --from=cronjob/backup-files-data-0 -n apps`);
      const conditions = () => shop.kubectl(`get job ${name} -n apps -o 'jsonpath={.status.conditions[*].type}'`);
      await expect.poll(conditions, { timeout: 180_000, interval: 1000 }).toMatch(/Complete|Failed/);
      return /Complete|Failed/.exec(await conditions())?.[0];
    };
    expect([await runScheduled(), await runScheduled()]).toEqual(["Failed", "Complete"]);
    expect(packs()).not.toEqual([]);
  });
}
