import { expect, onTestFinished } from "vitest";
import type { Step } from "../journey/journey.ts";
import type { OnLocalCluster } from "../journey/on-local-cluster.ts";
import { uidsOf, type Way } from "./releases.ts";

/** It ends when the test opens its gate. A sequence also counts the starts whose transaction was aborted. */
const slowMigration =
  "DO $$ BEGIN PERFORM nextval('starts'); WHILE NOT EXISTS (SELECT FROM gate) LOOP PERFORM pg_sleep(0.5); END LOOP; END $$";

export function migrationSteps(step: Step, { shop, site }: OnLocalCluster, { name, up, failure }: Way): void {
  const uids = () => uidsOf(shop, "jobs,deployments,services");
  const images = () => shop.kubectl("get deployments,cronjobs -o 'jsonpath={..containers[*].image}'");

  step(`${name}: a migration that has succeeded is not repeated after a change of its settings`, async () => {
    const before = await uids();
    shop.edit({ "jobs/migrate/backoffLimit": 1 });
    await shop.commit();
    await shop.shown(`${up}\n${up}`);
    expect(await uids()).toBe(before);
    shop.edit({ "jobs/migrate/backoffLimit": undefined });
  });

  step(`${name}: a failed migration holds back the worker and the schedule, however often up runs`, async () => {
    const before = await images();
    await shop.release(`${name} failing`, "ALTER TABLE missing ADD note text");
    expect(await shop.exits(failure, up)).toContain('relation "missing" does not exist');
    const failed = await uids();
    await shop.exits(failure, up);
    expect([await images(), await uids()]).toEqual([before, failed]);
    // Under Pulumi's own command, the result is recorded after that has ended.
    await expect
      .poll(async () => (await shop.history())[0]?.result, { timeout: 60_000, interval: 1000 })
      .toBe("failed");
  });

  step(`${name}: a migration outlasts its interrupted deployment, and the next one waits for it`, async () => {
    const starts = () => shop.sql("SELECT coalesce(last_value, 0) FROM pg_sequences WHERE sequencename = 'starts'");
    const openGate = async () => void (await shop.sql("INSERT INTO gate DEFAULT VALUES"));
    await shop.sql(
      "DROP TABLE IF EXISTS gate; DROP SEQUENCE IF EXISTS starts; CREATE SEQUENCE starts; CREATE TABLE gate ()",
    );
    onTestFinished(openGate);
    const before = await images();
    await shop.release(`${name} slow`, slowMigration);
    const first = shop.start(up);
    await first.until(async () => (await starts()) === "1");
    expect(await first.signal("INT")).not.toBe(0);
    const interrupted = await uids();

    await shop.release(`${name} migrated`);
    const second = shop.start(up);
    // That is a line of the first migration's log.
    await second.until(() => second.output().includes("nextval('starts')"));
    expect([await images(), await uids()]).toEqual([before, interrupted]);
    await openGate();
    expect([await second.ended, await starts()]).toEqual([0, "1"]);
    site.expectRelease(`${name} migrated`);
  });
}
