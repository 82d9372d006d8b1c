import { expect } from "vitest";
import { blockWith } from "../../../support/code-blocks.ts";
import type { Step } from "../journey/journey.ts";
import type { OnServers } from "../journey/on-servers.ts";
import { databasePassword } from "../journey/shop.ts";

const up = "npx quorum up";
const newPassword = "second-password-of-the-shop";

/** Backups, drills, migrations and the password of PostgreSQL. */
export function databaseSteps(step: Step, { shop, site }: OnServers): void {
  const addProducts = () => shop.sql("INSERT INTO products SELECT n, md5(n::text) FROM generate_series(1, 1000) n");
  const products = () => shop.sql("SELECT count(*), md5(string_agg(products::text, ',' ORDER BY id)) FROM products");
  const hasNotes = async () => (await shop.sql("SELECT to_json(products) FROM products LIMIT 1")).includes("note");
  const latestNumber = async () => (await shop.history())[0]?.number;
  const claims = () => shop.kubectl("get pvc,pv -A -o name");

  /** The manual's steps that undo a release with its migration. */
  const undo = (number: number) =>
    shop.shown(
      blockWith("docs/apps/jobs.md", "before-release-").replace(/before-release-\d+/, `before-release-${number}`),
    );

  const logIn = (password: string) =>
    shop.shown(
      `npx quorum exec worker -- env DATABASE_URL=postgres://postgres:${password}@db/shop node -e 'require("./query.cjs")("SELECT 1").then(() => process.exit())'`,
    );

  step("neither the first deployment nor an unchanged one dumps before its migration", async () => {
    await shop.shown(up);
    const tags = (await shop.snapshots("db/data")).flatMap((snapshot) => snapshot.tags ?? []);
    expect(tags).not.toEqual([]);
    expect(tags.join()).not.toContain("before-release");
    expect(await latestNumber()).toBe(1);
  });

  step("a dump under writes passes its drill, which leaves no volume", async () => {
    await shop.sql("CREATE TABLE products (id int, note text)");
    await addProducts();
    await shop.shown("npx quorum backup run db/data");
    await expect.poll(claims, { timeout: 120_000, interval: 2000 }).not.toContain("drill");
    const before = await claims();
    await shop.shown("npx quorum backup drill db/data");
    await expect.poll(claims, { timeout: 120_000, interval: 2000 }).toBe(before);
  });

  step("a migration drops a column, and the manual's steps bring it back with every row", async () => {
    const [before, began] = [await products(), Date.now()];
    await shop.release("without notes", "ALTER TABLE products DROP COLUMN note");
    await shop.shown(up);
    expect([await latestNumber(), await hasNotes()]).toEqual([2, false]);
    await site.withRestore("database", began, () => undo(2));
    expect(await products()).toBe(before);
    await shop.release("first");
  });

  step("the database gets a new password, which a restore of an older dump keeps", async () => {
    const began = Date.now();
    await shop.shown("npx quorum backup run db/data");
    shop.write({ "../new.env": `DB_PASSWORD=${newPassword}\nPOSTGRES_PASSWORD=${newPassword}\n` });
    const output = await site.withOutage("database", () => shop.shown("npx quorum secret set --env-file ../new.env"));
    expect(output).not.toMatch(new RegExp(`${newPassword}|${databasePassword}`));
    await site.withRestore("database", began, () => shop.shown("npx quorum backup restore db/data --overwrite --yes"));
    await logIn(newPassword);
    await expect(logIn(databasePassword)).rejects.toThrow("password authentication failed");
  });
}
