import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { clockChangeWarnings } from "../../../src/plan/jobs/schedule.ts";
import { runProgram } from "../../support/run-program.ts";
import { runnableSections } from "../../support/stack-sections.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

afterEach(() => vi.restoreAllMocks());

const warningsOf = (schedule: string, zone: string) =>
  clockChangeWarnings({ schedule: "j.schedule", timeZone: "j.timeZone" }, schedule, zone, new Date("2027-01-01"));

it.each([
  ["30 2 * * *", "Europe/Berlin", "skips its run at 2027-03-28 02:30 and repeats its run at 2027-10-31 02:30"],
  ["0 */2 * * *", "Europe/Berlin", "skips its run at 2027-03-28 02:00 and repeats its run at 2027-10-31 02:00"],
  [
    "*/20 1-3 * * sun",
    "Europe/Berlin",
    "skips its runs from 2027-03-28 02:00 to 02:40 and repeats its runs from 2027-10-31 02:00 to 02:40",
  ],
  ["30 2 * 1-6 *", "Europe/Berlin", "skips its run at 2027-03-28 02:30"],
  ["30 2 25 * *", "Europe/Berlin", "skips its run at 2029-03-25 02:30 and repeats its run at 2037-10-25 02:30"],
  ["30 1,13 * * *", "America/New_York", "repeats its run at 2027-11-07 01:30"],
  ["30 2 * * *", "Australia/Sydney", "repeats its run at 2027-04-04 02:30 and skips its run at 2027-10-03 02:30"],
  ["15 2 * * *", "Australia/Lord_Howe", "skips its run at 2027-10-03 02:15"],
  ["@daily", "America/Havana", "skips its run at 2027-03-14 00:00 and repeats its run at 2027-11-07 00:00"],
  ["30 23 * * sat", "America/Santiago", "repeats its run at 2027-04-03 23:30"],
])("%s in %s gets a warning with the dates", (schedule, zone, runs) => {
  expect(warningsOf(schedule, zone)).toEqual([
    `j.schedule is "${schedule}", but a change of the clocks in ${zone} ${runs}; choose another hour, or set j.timeZone to Etc/UTC`,
  ]);
});

it.each([
  ...["@hourly", "*/5 * * * *", "30 0-23 * * 0", "@every 2h"].map((schedule) => [schedule, "Europe/Berlin"]),
  ...["0 3 * * *", "59 1 * * *", "30 2 * * 1-5", "30 2 1 * *"].map((schedule) => [schedule, "Europe/Berlin"]),
  ["30 2 * * *", "Australia/Lord_Howe"],
  ["30 2 * * *", "Asia/Tokyo"],
  ["30 2 * * *", "Etc/UTC"],
])("%s in %s gets none", (schedule, zone) => {
  expect(warningsOf(schedule, zone)).toEqual([]);
});

it("every schedule of a stack that has a time zone is checked, once", async () => {
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  const times = { schedule: "30 2 * * *", timeZone: "Europe/Berlin" };
  const dev = runnableSections("dev");
  const volume = (mountPath: string) => ({ mountPath, storageGiB: 1, backup: true });
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "report", image: "app" }] } };
  const spec = { ...times, jobTemplate: { spec: { template } } };
  const file = join(temporaryDirectory(), "report.yaml");
  writeFileSync(file, JSON.stringify({ apiVersion: "batch/v1", kind: "CronJob", metadata: { name: "report" }, spec }));
  await runProgram({
    ...dev,
    services: { web: { image: "app", volumes: { a: volume("/a"), b: volume("/b") } } },
    jobs: { invoices: { ...times, image: "app" } },
    backup: {
      ...times,
      repository: "s3:https://s3.example.com/b",
      password: "x".repeat(20),
      drill: { schedule: "0 2 * * 0" },
    },
    manifests: { own: { files: [file] } },
    controlPlane: { ...(dev["controlPlane"] as object), etcd: { maintenance: { enabled: true, ...times } } },
  });
  const keys = warn.mock.calls.flatMap(
    (line) => /\] (.*) is ".*", but a change of the clocks/.exec(String(line))?.[1] ?? [],
  );
  expect(keys).toEqual([
    "quorum:jobs.invoices.schedule",
    "quorum:backup.schedule",
    "quorum:backup.drill.schedule",
    "the schedule of CronJob apps/report",
    "quorum:controlPlane.etcd.maintenance.schedule",
  ]);
});
