import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { grypeProgram } from "../../../src/local/tools.ts";
import { run } from "../../../src/system/run.ts";

/** The advisories and their packages are invented. */
const advisories = [
  { id: "QTEST-1", severity: "high", ecosystem: "npm", name: "leaky-bucket", fixedIn: "1.0.1" },
  { id: "QTEST-2", severity: "critical", ecosystem: "npm", name: "leaky-bucket", fixedIn: undefined },
  { id: "QTEST-3", severity: "medium", ecosystem: "deb", name: "libleaky1", fixedIn: "1.0.1" },
] as const;

/** An installed npm package below a directory. Before version 1.0.1, it has QTEST-1. */
export function vulnerableFiles(version: string, directory: string): Record<string, string> {
  return { [`${directory}/leaky-bucket/package.json`]: JSON.stringify({ name: "leaky-bucket", version }) };
}

export interface GrypeSetup extends Disposable {
  /** Leads commands to the real Grype and its database, and keeps Grype from asking the internet. */
  readonly env: Readonly<Record<string, string>>;
  readonly databaseFile: string;
}

/** Imports a database of schema 6 with these advisories into a temporary cache. */
export async function grypeWithDatabase(built: Date = new Date()): Promise<GrypeSetup> {
  const grype = await grypeProgram(console.log);
  const directory = mkdtempSync(join(tmpdir(), "quorum-grype-"));
  const env = {
    PATH: `${process.env["PATH"] ?? ""}${delimiter}${dirname(grype)}`,
    GRYPE_DB_CACHE_DIR: join(directory, "cache"),
    GRYPE_DB_AUTO_UPDATE: "false",
    GRYPE_DB_UPDATE_URL: "http://127.0.0.1:1",
    GRYPE_CHECK_FOR_APP_UPDATE: "false",
  };
  const [file, databaseFile] = [join(directory, "vulnerability.db"), join(directory, "cache/6/vulnerability.db")];
  const importWith = async (write: (database: DatabaseSync) => void): Promise<void> => {
    {
      using database = new DatabaseSync(file);
      write(database);
    }
    await run(grype, ["db", "import", file], { env });
  };
  // Grype creates the other tables during an import.
  await importWith((database) => {
    database.exec(
      "CREATE TABLE db_metadata (build_timestamp datetime, model integer, revision integer, addition integer)",
    );
    database.prepare("INSERT INTO db_metadata VALUES (?, 6, 1, 4)").run(built.toISOString());
  });
  copyFileSync(databaseFile, file);
  await importWith(addAdvisories);
  return { env, databaseFile, [Symbol.dispose]: () => rmSync(directory, { recursive: true }) };
}

function addAdvisories(database: DatabaseSync): void {
  const insert = (table: string, row: Readonly<Record<string, string | number | null>>): number => {
    const [columns, values] = [Object.keys(row), Object.values(row)];
    const statement = `INSERT INTO ${table} (${columns.join()}) VALUES (${columns.map(() => "?").join()})`;
    return Number(database.prepare(statement).run(...values).lastInsertRowid);
  };
  const blob = (value: object): number => insert("blobs", { value: JSON.stringify(value) });
  insert("providers", { id: "quorum-test", date_captured: new Date().toISOString() });
  const debian = insert("operating_systems", {
    name: "debian",
    release_id: "debian",
    major_version: "12",
    minor_version: "",
    label_version: "",
    codename: "bookworm",
    channel: "",
  });
  const packages = new Map<string, number>();
  for (const { id, severity, ecosystem, name, fixedIn } of advisories) {
    if (!packages.has(name)) packages.set(name, insert("packages", { ecosystem, name }));
    const range = {
      version: { type: ecosystem === "deb" ? "dpkg" : "semver", constraint: `< ${fixedIn ?? "99.0.0"}` },
      fix: fixedIn === undefined ? { state: "not-fixed" } : { state: "fixed", version: fixedIn },
    };
    const details = blob({ id, severities: [{ scheme: "CHMLN", value: severity, rank: 1 }] });
    const vulnerability = { name: id, status: "active", provider_id: "quorum-test", blob_id: details };
    insert("affected_package_handles", {
      vulnerability_id: insert("vulnerability_handles", vulnerability),
      operating_system_id: ecosystem === "deb" ? debian : null,
      package_id: packages.get(name) ?? null,
      blob_id: blob({ ranges: [range] }),
    });
  }
}
