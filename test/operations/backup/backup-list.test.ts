import { expect, it, vi } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { type BackupRun, listBackups } from "../../../src/operations/backup/volume-backups.ts";
import { stackBackups } from "../../../src/plan/workloads/index.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { ok } from "../../support/fake-api/requests.ts";
import { shopSections } from "../../support/shop-stack.ts";

const config = parseConfig(
  shopSections({
    services: {
      db: { image: "mysql:9", volumes: { data: { mountPath: "/var/lib/mysql", storageGiB: 1, backup: true } } },
    },
    backup: { repository: "s3:https://s3.example.com/shop", password: "correct horse" },
  }),
);
const now = new Date("2026-03-20T12:00:00Z");
const ago = (hours: number | undefined) => hours && new Date(now.getTime() - hours * 3_600_000).toISOString();

it.each([
  { created: 999, backup: 10, drill: 100, overdue: [] },
  { created: 2, backup: undefined, drill: undefined, overdue: [] },
  { created: 48, backup: undefined, drill: undefined, overdue: ["db/data"] },
  { created: 999, backup: 38, drill: 100, overdue: ["db/data"] },
  { created: 999, backup: 10, drill: 200, overdue: ["db/data (drill)"] },
])("backup list, with ages in hours of %j", async ({ created, backup, drill, overdue }) => {
  const kubectl = fakeClient(({ resource, name }) => {
    if (resource !== "cronjobs") return undefined;
    const [schedule, age] = name === "drill-db-data" ? ["47 5 * * 0", drill] : ["17 2 * * *", backup];
    const metadata = { name, creationTimestamp: ago(created) };
    return ok({ metadata, spec: { schedule, timeZone: "Etc/UTC" }, status: { lastSuccessfulTime: ago(age) } });
  });
  const lines: string[] = [];
  const log = vi.spyOn(process.stdout, "write").mockImplementation((line) => lines.push(String(line)) > 0);
  const code = await listBackups(
    { config, kubectl, backups: stackBackups(config), options: {} } as unknown as BackupRun,
    now,
  );
  log.mockRestore();
  expect(lines[0]).toContain(`db/data  last success ${ago(backup) ?? "never"}  `);
  expect(lines.filter((line) => line.includes("OVERDUE")).map((line) => line.split("  ")[0])).toEqual(overdue);
  expect(code).toBe(overdue.length);
});
