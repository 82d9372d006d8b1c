import { globSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect } from "vitest";
import { maintainEtcd } from "../../../e2e/support/etcd-jobs.ts";
import { file, storeKey } from "../../../e2e/support/rented/internet.ts";
import type { Step } from "../journey/journey.ts";
import type { Shop } from "../journey/shop.ts";
import { type Cluster, patiently } from "./cluster.ts";

const bucket = file("store/quorum-prod");
export const keyFile = "../etcd.key";

/** The archives in the store, the latest last. */
export const archives = (): string[] => globSync(join(bucket, "etcd/*.tar.age")).sort();

/** Adds etcd's backups to the stack file, as the manual does. */
export async function addArchives(shop: Shop): Promise<void> {
  const recipient = /age1\w+/.exec(await shop.typed(`rm -f ${keyFile} && npx quorum backup keygen ${keyFile}`))?.[0];
  const [accessKeyId, secretAccessKey] = [{ secure: "unset" }, { secure: "unset" }];
  const caCertificate = readFileSync(file("site.crt"), "utf8");
  const s3 = { endpoint: "https://s3.example.com:9000", bucket: "quorum-prod", prefix: "etcd", caCertificate };
  const store = { s3: { ...s3, accessKeyId, secretAccessKey } };
  // The steps count archives, so the first scheduled one is an hour away.
  const schedule = `${new Date().getUTCMinutes()} * * * *`;
  shop.edit({ "controlPlane/etcd/backup": { recipients: [recipient], store, schedule } });
  for (const key of ["accessKeyId", "secretAccessKey"])
    await shop.typed(`echo ${storeKey} | npx quorum secret set s3.${key} --stage`);
}

/** Makes an archive, and fetches it. @returns its file */
export async function fetchNewArchive(shop: Shop): Promise<string> {
  await shop.shown("npx quorum backup run etcd\nnpx quorum backup fetch etcd --to ..");
  return `../${basename(archives().at(-1) ?? "")}`;
}

export function archiveSteps(step: Step, { fixture: { shop } }: Cluster): void {
  const expectSeries = (expression: string) => expect.poll(() => shop.query(expression), patiently).toContain("=>");

  step("an archive is encrypted and listed, passes its drills, and opens only with its key", async () => {
    const began = Math.floor(Date.now() / 1000);
    const archive = await fetchNewArchive(shop);
    const stored = readFileSync(archives().at(-1) ?? "");
    expect(stored.subarray(0, 21).toString()).toBe("age-encryption.org/v1");
    expect(readFileSync(join(shop.directory, archive)).equals(stored)).toBe(true);
    const [listed] = await shop.json<object[]>("backup list etcd");
    expect(listed).toMatchObject({ name: basename(archive), keys: expect.any(Number) });
    await shop.shown(`npx quorum backup drill etcd\nnpx quorum backup drill etcd --from ${archive} --key ${keyFile}`);
    await shop.typed("rm -rf ../other.key ../opened && npx quorum backup keygen ../other.key");
    await shop.exits(1, `npx quorum backup drill etcd --from ${archive} --key ../other.key`);
    await shop.shown(`npx quorum backup open ${archive} --key ${keyFile} --to ../opened`);
    expect(readdirSync(join(shop.directory, "../opened")).sort()).toEqual([
      "kubernetes",
      "metadata.json",
      "snapshot.db",
    ]);
    expect(shop.read("../opened/kubernetes/pki/ca.key")).toContain("PRIVATE KEY");
    expect(await shop.kubectl("get pods,cronjobs,configmaps -A -o yaml")).not.toContain(storeKey);
    // The volumes' backups have the same key, in other namespaces.
    const secrets = (await shop.kubectl("get secrets -n monitoring-agents -o 'jsonpath={.items[*].data}'")).split(" ");
    expect(secrets.filter((data) => data.includes(btoa(storeKey)))).toHaveLength(1);
    await expectSeries(`quorum:etcd_care_success_time_seconds{task="backup"} >= ${began}`);
  });

  step("a backup fails without its store, a damaged archive fails its drill, and Prometheus has both", async () => {
    const before = archives();
    renameSync(bucket, `${bucket}-away`);
    await shop.exits(1, "npx quorum backup run etcd").finally(() => renameSync(`${bucket}-away`, bucket));
    expect(archives()).toEqual(before);

    const latest = before.at(-1) ?? "";
    const bytes = readFileSync(latest);
    const middle = bytes.length >> 1;
    writeFileSync(latest, bytes.fill(0, middle, middle + 16));
    await shop.exits(1, "npx quorum backup drill etcd");
    for (const task of ["backup", "drill"])
      await expectSeries(`quorum:etcd_care_last_run_succeeded{task="${task}"} == 0`);
    await shop.shown("npx quorum backup run etcd\nnpx quorum backup drill etcd");
    expect(archives()).toHaveLength(before.length + 1);
  });

  step("the maintenance reports the members' sizes and the end of the certificates", async () => {
    const log = await maintainEtcd((args) => shop.kubectl(args.join(" ")));
    expect(log.match(/:2379: [\d.]+ MiB/g)?.length).toBeGreaterThanOrEqual(3);
    await expectSeries(
      'quorum_control_plane_certificate_end_timestamp_seconds{certificate="API server"} - time() > 30 * 86400',
    );
  });
}
