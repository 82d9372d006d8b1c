import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { packageRoot } from "../../../../src/system/paths.ts";
import { blockWith } from "../../../support/code-blocks.ts";
import type { Step } from "../journey/journey.ts";
import type { OnServers } from "../journey/on-servers.ts";
import { advisedIn } from "../journey/shop.ts";

/** A second PostgreSQL, without backups, and with another name and password. */
export const copyService = {
  image: "postgres:18",
  kind: "StatefulSet",
  env: { POSTGRES_DB: "staging" },
  resources: { cpuMillis: 10, memoryMiB: 64, memoryLimitMiB: 512 },
  secrets: { generated: { POSTGRES_PASSWORD: "copy/password" } },
  volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 1, backup: false } },
};

const fixture = (name: string): string => readFileSync(join(packageRoot, "test/fixtures/postgres", name), "utf8");

/** Dumps go to the owner's machine, and come from there. */
export function dumpSteps(step: Step, { shop, site }: OnServers): void {
  const inCopy = async (script: string) => (await shop.typed(`npx quorum exec copy -- sh -c '${script}'`)).trim();

  step("a dump that is cut, or that lacks consent, changes nothing", async () => {
    const parts = [fixture("heroku.sql"), "ALTER EVENT TRIGGER validate_extension DISABLE;"];
    shop.write({ "../heroku.sql": [...parts, fixture("unqualified-names.sql")].join("\n") });
    await inCopy(`dropdb -U postgres --if-exists d9c2k
      for role in u7fa3 heroku_admin "Report Reader" tenant; do dropuser -U postgres --if-exists "$role"; done`);
    await shop.typed(`npx quorum exec copy -- psql -U postgres -v ON_ERROR_STOP=1 <../heroku.sql
      npx quorum exec copy -- pg_dump -U postgres -Fc d9c2k >../latest.dump
      head --bytes -5000 ../latest.dump >../cut.dump`);
    await shop.exits(0, "npx quorum fill copy/data ../cut.dump");
    await shop.exits(1, "npx quorum fill db/data ../latest.dump --yes");
    await shop.exits(1, "npx quorum fill copy/data ../cut.dump --overwrite --yes");
    await shop.kubectl("rollout status statefulset/copy -n apps");
    expect(await inCopy('psql -U postgres -tA d9c2k -c "SELECT count(*) FROM orders"; ls -A $PGDATA/../..')).toBe(
      "1000\n18",
    );
  });

  step("Heroku's dump replaces the database, and the advised command brings every order back", () =>
    site.withOutage("database", async () => {
      const output = await shop.shown("npx quorum fill db/data ../latest.dump --overwrite --yes");
      expect(await shop.sql("SELECT id FROM orders WHERE email = '7@example.COM'")).toBe("7");
      expect(await shop.sql("SELECT key FROM articles")).toBe("cream");
      await shop.shown(advisedIn(output, "backup restore"));
      expect(await shop.kubectl("get pods -n apps -o name")).not.toMatch(/\/(fill|load)-/);
    }),
  );

  step("the manual recovers deleted orders from a fetched dump, which also fills another database", async () => {
    const count = await shop.sql("SELECT count(*) FROM products");
    await shop.shown("npx quorum backup run db/data");
    expect(
      await shop.sql("WITH gone AS (DELETE FROM orders WHERE id <= 5 RETURNING 1) SELECT count(*) FROM gone"),
    ).toBe("5");
    await shop.shown("npx quorum backup fetch db/data --to ../shop.sql");
    expect(statSync(join(shop.directory, "../shop.sql")).mode & 0o777).toBe(0o600);
    await shop.shown(blockWith("docs/apps/dumps.md", "recovered.orders").replace("shop.sql", "../shop.sql"));
    await shop.sql("INSERT INTO orders SELECT * FROM recovered.orders ON CONFLICT DO NOTHING");

    await shop.shown("gzip <../shop.sql | npx quorum fill copy/data - --overwrite --yes");
    const login = "PGPASSWORD=$POSTGRES_PASSWORD psql -h $HOSTNAME -U postgres -tA staging";
    expect(await inCopy(`${login} -c "SELECT count(*) FROM products"`)).toBe(count);
  });
}
