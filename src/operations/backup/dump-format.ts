import type { DatabaseEngine } from "../../plan/images/index.ts";

/** What a dump says about itself. */
export interface DumpFacts {
  readonly engine: DatabaseEngine;
  /** `custom` is that of `pg_dump -Fc`, and `archive` that of mongodump. */
  readonly format: "sql" | "custom" | "archive";
  /** `server` if it has all databases with their accounts. */
  readonly scope: "server" | "databases";
  /** The databases that it has, if it names them. For PostgreSQL's SQL, only those that it creates. */
  readonly databases: readonly string[];
  /** PostgreSQL's roles that it mentions, and perhaps some other words. */
  readonly roles: readonly string[];
  /** The major version of the server that was dumped; undefined if it is not stated. */
  readonly major: number | undefined;
  /** The first release of PostgreSQL that reads this version of the custom format. @default any */
  readonly readerMajor?: number;
  /** False if it lacks its last line. A cut in a binary format shows only when it is loaded. */
  readonly isWhole: boolean;
}

/** The bytes that are kept of a dump's start, and of its end. They have the table of contents of the binary formats. */
const keptBytes = 16 * 1024 * 1024;
/** A longer line is data. */
const longestLine = 4096;
const telling =
  /^(?:-- (?:Name: .*; Type: DATABASE;|Database "|Current Database: )|ALTER |GRANT |REVOKE |CREATE (?:POLICY|USER MAPPING|SCHEMA) |SET SESSION AUTHORIZATION ).*/gm;

const fromLatin1 = (text: string): string => Buffer.from(text, "latin1").toString();
const found = (text: string, pattern: RegExp): string[] => [
  ...new Set([...text.matchAll(pattern)].map(([, name = ""]) => fromLatin1(name))),
];
const majorIn = (text: string, pattern: RegExp): number | undefined => Number(pattern.exec(text)?.[1]) || undefined;

/** Reads all of an uncompressed dump, unless its start is that of no dump. @returns undefined then */
export async function readDumpFacts(chunks: AsyncIterable<Buffer>): Promise<DumpFacts | undefined> {
  const statements = new Set<string>();
  let [head, tail, rest] = ["", "", ""];
  let describe: Describe | undefined;
  for await (const chunk of chunks) {
    const text = chunk.toString("latin1");
    if (head.length < keptBytes) head += text;
    describe ??= describerOf(head);
    if (describe === undefined && head.length > longestLine) return undefined;
    const end = text.lastIndexOf("\n") + 1;
    if (end > 0) for (const [line] of (rest + text.slice(0, end)).matchAll(telling)) statements.add(copyOf(line));
    rest = (end > 0 ? text.slice(end) : rest + text).slice(0, longestLine);
    tail = (text.length < tailBytes ? tail + text : text).slice(-tailBytes);
  }
  return describe?.({ head, tail, statements: [...statements].join("\n") });
}

const tailBytes = 256 * 1024;
/** A part of a string would keep its whole chunk in memory. */
const copyOf = (line: string): string => Buffer.from(line.slice(0, longestLine), "latin1").toString("latin1");

/** Gets the bytes as Latin-1. */
type Describe = (parts: { readonly head: string; readonly tail: string; readonly statements: string }) => DumpFacts;

function describerOf(head: string): Describe | undefined {
  const start = head.slice(0, longestLine);
  if (start.startsWith("PGDMP")) return postgresCustom;
  if (start.startsWith("\x6d\xe2\x99\x81")) return mongoArchive;
  if (/^--\r?\n-- PostgreSQL database (cluster )?dump\r?$/m.test(start) && !start.includes("\0")) return postgresSql;
  if (/^(\/\*.*\n)?-- (MySQL dump|MariaDB dump|Accounts, databases and grants)/.test(start)) return mysqlSql;
  return undefined;
}

const role = String.raw`(?:"(?:[^"]|"")+"|[a-z_][a-z0-9_$]*)`;
const roleLists = new RegExp(
  String.raw` (?:TO|FROM|FOR ROLE|MAPPING FOR|AUTHORIZATION) ((?:${role}|'[^']+')(?:, ${role})*)`,
  "g",
);

function rolesIn(statements: string): string[] {
  const names = found(statements, roleLists)
    .flatMap((names) => names.match(new RegExp(`${role}|'[^']+'`, "g")) ?? [])
    .map((name) => (/^["']/.test(name) ? name.slice(1, -1).replaceAll('""', '"') : name));
  // PostgreSQL reserves these names.
  return [...new Set(names)].filter((name) => !/^(pg_.*|public|none)$/.test(name) && Buffer.byteLength(name) < 64);
}

const postgresSql: Describe = ({ head, tail, statements }) => {
  const isCluster = /^-- PostgreSQL database (cluster )?dump/m.exec(head)?.[1] !== undefined;
  const own = found(statements, /^-- Database "(.*)" dump/gm).filter((name) => !/^(template1|postgres)$/.test(name));
  const ofCluster = own.length > 0 ? own : ["postgres"];
  return {
    engine: "postgres",
    format: "sql",
    scope: isCluster ? "server" : "databases",
    databases: isCluster ? ofCluster : found(statements, /^-- Name: (.*); Type: DATABASE;/gm).slice(0, 1),
    roles: isCluster ? [] : rolesIn(statements),
    major: majorIn(head, /^-- Dumped from database version (\d+)/m),
    isWhole: new RegExp(
      String.raw`^-- PostgreSQL database ${isCluster ? "cluster " : ""}dump complete\s+--\s+(\\unrestrict \w+\s+)?(?![^])`,
      "m",
    ).test(tail),
  };
};

/** @see WriteHead in PostgreSQL's src/bin/pg_dump/pg_backup_archiver.c */
const postgresCustom: Describe = ({ head }) => {
  const [minor, intBytes] = [head.charCodeAt(6), head.charCodeAt(8) + 1];
  // The compression and the seven numbers of a date precede the names.
  let at = 11 + (minor >= 15 ? 1 : intBytes) + 7 * intBytes;
  const nextText = (): string => {
    const length = head.charCodeAt(at + 1);
    at += intBytes + length;
    return fromLatin1(head.slice(at - length, at));
  };
  const [database, version] = [nextText(), nextText()];
  return {
    engine: "postgres",
    format: "custom",
    scope: "databases",
    databases: [database],
    // The load leaves out owners and grants.
    roles: rolesIn((head.match(/CREATE (?:POLICY|USER MAPPING) .*/g) ?? []).join("\n")),
    major: majorIn(version, /^(\d+)/),
    ...(minor >= 15 && { readerMajor: Math.min(minor, 16) + 1 }),
    isWhole: version !== "",
  };
};

const mysqlSql: Describe = ({ head, tail, statements }) => {
  const isOwn = head.startsWith("-- Accounts");
  const version = /^-- Server version\s+(.*)/m.exec(head)?.[1] ?? "";
  const named = found(statements, /^-- Current Database: `(.*)`/gm).map((name) => name.replaceAll("``", "`"));
  const databases = named.length > 0 ? named : found(head.slice(0, longestLine), /^-- Host: .* Database: (.+)/gm);
  return {
    engine: version.includes("MariaDB") ? "mariadb" : "mysql",
    format: "sql",
    scope: isOwn ? "server" : "databases",
    databases: databases.filter((name) => name !== "mysql" && name !== "sys"),
    roles: [],
    major: majorIn(version, /^(\d+)/),
    // In quorum's own dumps, the grants follow that line.
    isWhole: /^-- Dump completed.*\s+(.*;\s+)*(?![^])/m.test(tail),
  };
};

/** BSON documents follow the magic number: a header, and one for each collection. @see mongo-tools, common/archive/spec.md */
const mongoArchive: Describe = ({ head, tail }) => {
  const bytes = Buffer.from(head, "latin1");
  const names = new Set<string>();
  for (let at = 4; at + 12 < bytes.length && bytes.readInt32LE(at) > 0; at += bytes.readInt32LE(at))
    if (head.startsWith("\x02db\0", at + 4)) names.add(bytes.toString("utf8", at + 12, bytes.indexOf(0, at + 12)));
  return {
    engine: "mongodb",
    format: "archive",
    scope: names.has("admin") ? "server" : "databases",
    databases: [...names].filter((name) => !["", "admin", "config", "local"].includes(name)),
    roles: [],
    major: majorIn(head, /server_version[^]{5}(\d+)/),
    isWhole: tail.endsWith("\xff".repeat(4)),
  };
};
