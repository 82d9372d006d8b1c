import { expect, it } from "vitest";
import { databaseLines, siteLines, withoutLiterals } from "../../../src/cli/app/watched-status.ts";
import type { WatchedSite } from "../../../src/plan/catalog/index.ts";

const answers =
  (...values: (number | undefined)[]) =>
  () =>
    Promise.resolve(values);

it.each([
  ["SELECT a1 FROM t2\n  WHERE id = $1 AND card = 4111111111111111", "SELECT a1 FROM t2 WHERE id = $1 AND card = ?"],
  ["ALTER ROLE shop PASSWORD 'hunter2'", "ALTER ROLE shop PASSWORD …"],
  ["SELECT E'a\\' hunter2'", "SELECT E …"],
  ["DO $x$ hunter2", "DO …"],
  ["/* token=hunter2 */ -- hunter2\nSELECT 0x1F, 1.5e3 -- hunter2", "SELECT ?, ? …"],
  ["/* a /* b */ hunter2 */ SELECT", " …"],
  ["SELECT \u001b[2J x", "SELECT [? x"],
])("%j is shown without its literals", (statement, shown) => {
  expect(withoutLiterals(statement)).toBe(shown);
});

it("says which check of a site fails, and which cannot page", async () => {
  const requests = [
    { check: "service", url: "http://web.apps.svc:80/" },
    { check: "public", url: "https://example.com/" },
  ];
  const site = { namespace: "apps", service: "web", requests } as unknown as WatchedSite;
  expect(await siteLines(site, answers(500, 0, 1, undefined, 0, 0, 0))).toEqual([
    "Service http://web.apps.svc:80/: FAILS with status 500",
    "public URL https://example.com/: no response; it has not succeeded from inside the cluster in three days, so it does not page",
  ]);
  expect((await siteLines(site, answers(308, 1, 1, undefined, 308, 0, 1, 1)))[1]).toBe(
    "public URL https://example.com/: FAILS, as it redirects to itself with status 308",
  );
});

const db = { namespace: "apps", name: "db" };

it("shows a database's connections and statements", async () => {
  const statements = [{ pid: 41, seconds: 30, state: "active", text: "SELECT 'a'" }];
  expect(await databaseLines(db, { used: 3, limit: 97, statements }, answers(1, 1, 0.123, 9, 97))).toEqual([
    "connections: 3 of 97",
    "size: 12 % of its capacity",
    "longest running statements, by the age of their transaction:",
    "  30 s, active, pid 41: SELECT …",
  ]);
});

it("takes the connections of a database that refuses another one from its exporter", async () => {
  const refusal = new Error("psql: error: connection failed: FATAL:  sorry, too many clients already\nexit code 2");
  expect(await databaseLines(db, refusal, answers(1, 1, undefined, 100, 97))).toEqual([
    "connections: 100 of 97",
    "statements: unknown (sorry, too many clients already)",
  ]);
});

it("says that no alert watches a database whose exporter has never logged in", async () => {
  expect((await databaseLines(db, undefined, answers(0, 0)))[0]).toContain("no alert watches this database");
});
