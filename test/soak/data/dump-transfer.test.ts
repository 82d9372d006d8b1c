import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { packageRoot } from "../../../src/system/paths.ts";
import { clientOf, DatabaseStack, resources } from "../../e2e/support/database-stack.ts";
import { inPod } from "../../e2e/support/official-images/in-pod.ts";
import { eventually, list, shell } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";
import { blockWith } from "../../support/code-blocks.ts";

/** An app moves from Heroku to `db`, whose dump then goes to the laptop, and from there to `copy`, which has no backups. */
const image = "postgres:15";
const database = (name: string, secret: string, backup: boolean) => ({
  image,
  env: { PGDATA: "/var/lib/postgresql/data/main", POSTGRES_DB: name },
  resources,
  secrets: { generated: { POSTGRES_PASSWORD: secret } },
  volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1, backup } },
});
const services = {
  db: database("shop", "db/password", true),
  copy: { ...database("staging", "db/other", false), kind: "StatefulSet" },
  app: {
    ...clientOf(image, { PGPASSWORD: "db/password", OTHER: "db/other" }, { PGHOST: "db", PGUSER: "postgres" }),
    calls: ["db", "copy"],
  },
};
const fixture = (name: string) => readFileSync(join(packageRoot, "test/fixtures/postgres", name), "utf8");
const laptop = mkdtempSync(join(tmpdir(), "quorum-laptop-"));
const [heroku, fetched] = [join(laptop, "latest.dump"), join(laptop, "shop.sql")];
let server: ResticServer;
let shop: DatabaseStack;

const sql = (text: string) => eventually("the app's login", 60, () => shop.inApp(`psql -qtA shop -c "${text}"`));

/** Runs a line of the manual for this stack. */
async function typed(line: string): Promise<string> {
  const flags = shop.stack.flags(shop.sections).slice(0, 4).join(" ");
  const { code, stdout, stderr } = await shell(
    line.replaceAll(/npx quorum (\w+)/g, `node src/cli/launch.js $1 ${flags}`),
  );
  console.log(line, stderr, stdout);
  expect(code).toBe(0);
  return stdout;
}

beforeAll(async () => {
  server = await startResticServer(18_065);
  shop = new DatabaseStack("moved", server, services, ["password", "other"]);
  shop.sections = { ...shop.sections, backup: { ...(shop.sections["backup"] as object), drill: { enabled: false } } };
  await shop.up();
  await sql("CREATE TABLE orders AS SELECT 1 AS old");
  const schema = `${fixture("heroku.sql")}\nALTER EVENT TRIGGER validate_extension DISABLE;\n${fixture("unqualified-names.sql")}`;
  await inPod(shop.stack, "copy", `psql -U postgres -v ON_ERROR_STOP=1 <<'SQL'\n${schema}\nSQL`);
  const dump = await inPod(shop.stack, "copy", "pg_dump -U postgres -Fc d9c2k | base64");
  writeFileSync(heroku, Buffer.from(dump, "base64"));
});

afterAll(async () => {
  await shop.lose();
  server.stop();
  rmSync(laptop, { recursive: true });
});

it("a dump that is cut, or that lacks consent, changes nothing", async () => {
  const cut = join(laptop, "cut.dump");
  writeFileSync(cut, readFileSync(heroku).subarray(0, -5000));
  expect(await typed(`npx quorum fill copy/data ${cut}`)).toContain("there is no way back");
  expect((await shop.try("fill", "db/data", heroku, "--yes")).stderr).toContain("add --overwrite");
  const { code, stderr } = await shop.try("fill", "copy/data", cut, "--overwrite", "--yes");
  console.log(stderr);
  expect([code, stderr]).toEqual([1, expect.stringMatching(/copy\/data is unchanged: .*end of file/)]);
  const left = "psql -U postgres -tA d9c2k -c 'SELECT count(*) FROM orders'; ls -A $PGDATA/..";
  expect(await inPod(shop.stack, "copy", left)).toBe("1000\nmain");
});

let wayBack = "";

it("Heroku's dump replaces the app's database", async () => {
  const said = await typed(`npx quorum fill db/data ${heroku} --overwrite --yes`);
  expect(said).toContain("loaded again with a search_path");
  expect(await sql("SELECT id FROM orders WHERE email = '7@example.COM'")).toBe("7");
  wayBack = /to go back: (.*) --stack/.exec(said)?.[1] ?? "";
});

it("the manual recovers one table from a fetched dump", async () => {
  await shop.run("backup", "run", "db/data");
  await sql("DELETE FROM orders WHERE id > 10");
  await typed(`npx quorum backup fetch db/data --to ${fetched}`);
  expect(statSync(fetched).mode & 0o777).toBe(0o600);
  await typed(blockWith("docs/apps/dumps.md", "recovered.orders").replace("shop.sql", fetched));
  await sql("INSERT INTO orders SELECT * FROM recovered.orders ON CONFLICT DO NOTHING");
  expect(await sql("SELECT count(*) FROM orders")).toBe("1000");
});

it("the fetched dump fills a database with another name and password, from standard input", async () => {
  await typed(`gzip <${fetched} | npx quorum fill copy/data - --overwrite --yes`);
  const query = "PGPASSWORD=$OTHER psql -tA -h copy staging -c 'SELECT count(*) FROM orders'";
  expect(await eventually("the app's login", 60, () => shop.inApp(query))).toBe("1000");
});

it("the command that fill has printed brings the earlier data back", async () => {
  await typed(wayBack);
  expect(await sql("SELECT old FROM orders")).toBe("1");
  const pods = (await list("pods", shop.stack.apps)).map(({ metadata }) => metadata.name);
  expect(pods.filter((name) => /^(fill|load)-/.test(name))).toEqual([]);
});
