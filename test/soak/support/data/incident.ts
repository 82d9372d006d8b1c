import { expect } from "vitest";
import { seriesOf } from "../../../data/rules/other-programs.ts";
import { blockWith } from "../../../support/code-blocks.ts";
import type { Step } from "../journey/journey.ts";
import type { OnServers } from "../journey/on-servers.ts";
import { advisedIn, paymentKey } from "../journey/shop.ts";

const up = "npx quorum up";
const manual = (part: string) => blockWith("docs/guides/incident.md", part);

/** Migrations whose data are replaced, and the manual's page on incidents. */
export function incidentSteps(step: Step, { shop, site }: OnServers): void {
  const hasTable = async (name: string) => (await shop.sql(`SELECT to_regclass('${name}') IS NOT NULL`)) === "t";
  const row = async (name: string) => (await shop.status()).workloads.find((each) => each.name === name);
  const get = (what: string, path: string) => shop.kubectl(`get ${what} -n apps -o 'jsonpath=${path}'`);
  const query = async (expression: string) => {
    const path = `/api/v1/query?query=${encodeURIComponent(expression)}`;
    const answer = await shop.typed(
      `curl -sS --retry 20 --retry-delay 1 --retry-all-errors 'http://127.0.0.1:19090${path}'`,
    );
    return (JSON.parse(answer).data.result as { metric: Record<string, string> }[]).map(({ metric }) => metric);
  };

  step(
    "a migration succeeds before pods that crash; after the advised restore, the fixed release migrates again",
    async () => {
      const [began, table] = [Date.now(), `prices_${Date.now()}`];
      await shop.release("with prices", `CREATE TABLE IF NOT EXISTS ${table} ()`);
      const failed = await shop.withKeys({ "services/web/args": ["node", "wbe.cjs"] }, () => shop.exits(1, up));
      const end = failed.slice(failed.lastIndexOf(" failed; release"));
      expect(end).toContain("stays applied");
      expect([await hasTable(table), (await shop.status()).warnings.join()]).toEqual([
        true,
        expect.stringContaining("stays applied"),
      ]);

      await site.withRestore("database", began, () => shop.shown(`${advisedIn(end, "backup restore")} --yes`));
      expect([await hasTable(table), (await row("migrate"))?.state]).toEqual([false, "pending"]);
      expect(await shop.shown("npx quorum status")).not.toContain("stays applied");

      expect(await shop.shown(up)).toContain("dumping it before release");
      expect([await hasTable(table), (await row("migrate"))?.state]).toEqual([true, "done"]);
      expect(await shop.shown(up)).toContain("nothing to change");
      site.expectRelease("with prices");
    },
  );

  step("a database that has lost its claim is migrated again, and status warns until it is restored", async () => {
    const began = Date.now();
    await shop.shown("npx quorum backup run db/data");
    const claim = (await get("pvc", "{.items[*].metadata.name}"))
      .split(" ")
      .find((name) => /^(db-data|data-db-0)$/.test(name));
    const warnings = async () => ((await row("db"))?.warnings ?? []).join();
    await site.withRestore("database", began, async () => {
      await shop.shown("npx quorum scale db 0");
      await shop.kubectl("delete pods -n apps --field-selector status.phase=Succeeded");
      await shop.kubectl(`delete pvc ${claim} -n apps`);
      await shop.exits(1, "npx quorum scale db reset --timeout 1");
      await shop.shown(`${up} --allow-empty-volumes`);
      expect([await hasTable("orders"), await hasTable("products")]).toEqual([true, false]);
      await shop.shown(`${advisedIn(await warnings(), "backup restore")} --yes`);
    });
    expect([await hasTable("products"), await warnings()]).toEqual([true, ""]);
    await shop.shown(up);
  });

  step("the manual's commands take a team through an incident, and no one is paged for its containment", async () => {
    const [good, key] = [await site.page(), `${paymentKey}-${Date.now()}`];
    const contained = () =>
      Promise.all([get("deployment/worker", "{.spec.replicas}"), get("cronjob/billing", "{.spec.suspend}")]);
    await shop.release(`harmful ${Date.now()}`);
    await shop.shown(up);
    await shop.shown(manual("npx quorum history"));
    await site.withOutage("site", async () => {
      await (await shop.quickClone()).shown(manual("scale worker 0"));
      await expect(site.page()).rejects.toThrow(/503[^]*We are back at 14|We are back at 14[^]*503/);
      await shop.shown(manual("npx quorum rollback"));
      shop.write({ "../key": key });
      await shop.shown(`${manual("secret set").trim()} <../key`);
      expect(await shop.typed("npx quorum exec web -- printenv PAYMENT_KEY")).toBe(`${key}\n`);
      shop.start("npx quorum open web --port 18081");
      expect(await shop.typed("curl -sS --retry 20 --retry-delay 1 --retry-all-errors http://127.0.0.1:18081/")).toBe(
        good,
      );

      await shop.release("mended");
      expect(await shop.shown(up)).toMatch(
        /^(?=[^]*worker is stopped)(?=[^]*billing is suspended)(?=[^]*web is in maintenance)(?![^]*answers with 503)/,
      );
      expect(await contained()).toEqual(["0", "true"]);
      await expect(site.page()).rejects.toThrow("503");
      await shop.shown("npx quorum status");

      expect(await shop.shown("npx quorum scale files 0")).toContain("the backups of files are suspended");
      shop.start("npx quorum open prometheus --port 19090");
      const reminders = async () =>
        (await query('ALERTS{alertname="ContainmentActive"}')).map(({ service }) => service).sort();
      await expect
        .poll(reminders, { timeout: 180_000, interval: 3000 })
        .toEqual(expect.arrayContaining(["billing", "files", "web", "worker"]));
      for (const { selector } of seriesOf("containment")) expect(await query(selector), selector).not.toEqual([]);
      const outages =
        'ALERTS{alertname=~"SiteDown|ServiceDown|IngressBackendsDown|IngressErrors", service=~"web|worker"}';
      await expect.poll(() => query(outages), { timeout: 120_000, interval: 3000 }).toEqual([]);
      expect(await shop.shown(manual("scale worker reset"))).not.toContain("job resume backup");
      await shop.shown("npx quorum scale files reset");
    });
    expect(await contained()).toEqual(["1", "false"]);
    expect((await shop.status()).workloads.flatMap(({ overrides = [] }) => overrides)).toEqual([]);
    expect(await shop.shown(up)).toContain("nothing to change");
    site.expectRelease("mended");
  });
}
