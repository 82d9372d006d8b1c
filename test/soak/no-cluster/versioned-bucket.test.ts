import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { tryKey } from "../../../src/operations/backup/key-trial.ts";
import { blockWith } from "../../support/code-blocks.ts";
import { ensureRestic } from "../../support/real-restic.ts";
import { openRepository, shell } from "../../support/restic-repository.ts";
import { serveSeaweed } from "../../support/stores.ts";

const versioning = (status: string) => `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`;
const expiry =
  "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter></Filter><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>";

test("the guide's key prunes its bucket, and the backups return after it has deleted and overwritten them", async () => {
  await ensureRestic(console.log);
  const { url, request, variablesOf } = await serveSeaweed();
  await request("owner", "PUT", "quorum-prod?versioning=", versioning("Enabled"));
  const tryKeyOf = (key: string) =>
    tryKey({ protocol: "s3", url: `${url}/quorum-prod`, region: "us-east-1", accessKey: key, secretKey: key });
  expect([await tryKeyOf("owner"), await tryKeyOf("server")]).toEqual([
    { result: "deletes versions" },
    { result: "refused" },
  ]);
  const { env, succeed, restic, write, read, replaceVolume } = openRepository("", []);
  Object.assign(env, variablesOf("server"), { RESTIC_REPOSITORY: `s3:${url}/quorum-prod/volumes/prod.db-data` });
  write("expired");
  await succeed("backup");
  await restic("backup", "--host", "db-data", "--tag", "db/data", "--time", "2020-01-01 00:00:00", ".");
  write("the only copy");
  expect(await succeed("backup")).toMatch(/^total prune[^]*saved the files$/m);
  expect((await restic("snapshots")).stdout).toMatch(/^2 snapshots/m);
  // S3 has the times of versions in seconds.
  await setTimeout(1100);
  const before = new Date().toISOString();
  await setTimeout(1100);

  const config = "quorum-prod/volumes/prod.db-data/config";
  const versions = await request("owner", "GET", "quorum-prod?versions=");
  const [, version = ""] = /config<\/Key><VersionId>([^<]+)/.exec(versions) ?? expect.fail(versions);
  await expect(request("server", "DELETE", `${config}?versionId=${version}`)).rejects.toThrow("403");
  await expect(request("server", "PUT", "quorum-prod?versioning=", versioning("Suspended"))).rejects.toThrow("403");
  await expect(request("server", "PUT", "quorum-prod?lifecycle=", expiry)).rejects.toThrow("403");
  await shell("rclone delete store:quorum-prod", env);
  await request("server", "PUT", config, "overwritten");
  const owner = { ...env, ...variablesOf("owner") };
  expect(await shell("rclone lsf -R --files-only store:quorum-prod", owner)).toBe("volumes/prod.db-data/config\n");

  await request("owner", "PUT", "quorum-prod-2");
  await shell(blockWith("docs/clusters/recovery.md", "rclone copy").replace(/20[\d:T-]+Z/, before), owner);
  replaceVolume();
  const moved = { ...owner, RESTIC_REPOSITORY: `s3:${url}/quorum-prod-2/volumes/prod.db-data` };
  await succeed("restore", moved);
  expect(read()).toBe("the only copy");
  await succeed("check", moved);
});
