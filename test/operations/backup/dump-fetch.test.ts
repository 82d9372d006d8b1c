import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { fetchDump } from "../../../src/operations/backup/dump-fetch.ts";
import type { BackupRun } from "../../../src/operations/backup/volume-backups.ts";
import { volumeBackupScript } from "../../../src/plan/platform/index.ts";
import { stackBackups } from "../../../src/plan/workloads/index.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { ok } from "../../support/fake-api/requests.ts";
import { failureOf } from "../../support/failure.ts";
import { shopSections } from "../../support/shop-stack.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const config = parseConfig(
  shopSections({
    services: {
      db: { image: "mongo:8", volumes: { data: { mountPath: "/data/db", storageGiB: 1, backup: true } } },
    },
    backup: { repository: "s3:https://s3.example.com/shop", password: "correct horse" },
  }),
);
const bytes = randomBytes(300_000);
const name = "prod.db-data.4f9c1a2b.archive";

/** A cluster whose pod sends the dump with a shell command, which has its file as $0. */
function clusterWith(send: string, script = volumeBackupScript) {
  const [directory, stored] = [temporaryDirectory(), join(temporaryDirectory(), "dump")];
  writeFileSync(stored, bytes);
  const pod = { metadata: { name: "pod" }, status: { containerStatuses: [{ state: { running: {} } }] } };
  const jobTemplate = { spec: { activeDeadlineSeconds: 1, template: { spec: { containers: [{ name: "client" }] } } } };
  const answers: Readonly<Record<string, object>> = {
    "get cronjobs": { metadata: { name: "backup-db-data" }, spec: { jobTemplate } },
    "get configmaps": { data: { script } },
    "list pods": { items: [pod] },
    "exec pods": { snapshot: "4f9c1a2b99", repository: "prod.db-data", database: "mongodb", bytes: bytes.length },
  };
  const jobs: string[] = [];
  const kubectl = fakeClient(({ verb, resource, name = "", body }) => {
    if (verb === "create") jobs.push(name);
    if (verb === "delete") jobs.pop();
    expect(JSON.stringify(body)).not.toContain("activeDeadlineSeconds");
    return ok(answers[`${verb} ${resource}`] ?? body);
  });
  vi.spyOn(kubectl.program, "start").mockImplementation(() =>
    spawn("sh", ["-c", send, stored], { stdio: ["ignore", "pipe", "pipe"] }),
  );
  const options = { stack: "prod", timeoutSeconds: 300 } as BackupRun["options"];
  const run = { config, kubectl, options, namespace: "apps", backups: stackBackups(config) };
  return { directory, jobs, fetch: (to = directory) => fetchDump(run, { snapshot: "latest", to }) };
}

it("writes a private file with the dump's bytes, and never overwrites one", async () => {
  const { directory, jobs, fetch } = clusterWith('cat "$0"; exec sleep 600');
  expect(await fetch()).toBe(0);
  const file = join(directory, name);
  expect(readFileSync(file).equals(bytes)).toBe(true);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  for (const to of [directory, file]) expect(await failureOf(() => fetch(to))).toContain("already exists");
  expect([readdirSync(directory), jobs]).toEqual([[name], []]);
});

it.each([
  ['head -c 200000 "$0"', "the connection was closed"],
  ['head -c 200000 "$0"; echo "a pack is missing" >&2; exit 1', "a pack is missing"],
])("leaves no file after %s", async (send, reason) => {
  const { directory, jobs, fetch } = clusterWith(send);
  expect(await failureOf(() => fetch())).toContain(`ended after 196 KiB of 293 KiB (${reason}), so no file is written`);
  expect([readdirSync(directory), jobs]).toEqual([[], []]);
});

it("asks for a deployment if the cluster has the script of an earlier release", async () => {
  expect(await failureOf(() => clusterWith("", "older").fetch())).toContain("update them with npx quorum up");
});
