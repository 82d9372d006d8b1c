import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { type DumpReader, openDumpFile } from "../../../src/operations/backup/dump-file.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const postgres17: DumpReader = { database: "postgres", major: 17 };

const postgres = (major: number, body = "") =>
  `--\n-- PostgreSQL database dump\n--\n\n-- Dumped from database version ${major}.2\n${body}\n--\n-- PostgreSQL database dump complete\n--\n\n`;
const mysql =
  "-- MySQL dump 10.13\n--\n-- Host: a    Database: shop\n-- Server version\t8.4.1\n\n-- Dump completed on 2026\n";
const text = (value: string) => `\0${String.fromCharCode(value.length)}\0\0\0${value}`;
const custom = (minor: number, version: string) =>
  `PGDMP\x01${String.fromCharCode(minor)}\0\x04\x08\x01${"\0".repeat(minor < 15 ? 40 : 36)}${text("d9c2k")}${text(version)}`;

function open(content: string | Buffer, reader = postgres17) {
  const file = join(temporaryDirectory(), "dump");
  writeFileSync(file, content);
  return openDumpFile(file, reader);
}

it.each([
  ["nothing", "", "is empty"],
  ["an error page", "<Error>AccessDenied</Error>", "is not a dump of PostgreSQL; use the output of pg_dump"],
  ["another engine's dump", mysql, "is a dump of MySQL, but the service runs PostgreSQL"],
  ["a cut dump", postgres(17).slice(0, -20), "is cut"],
  ["pg_dumpall's first database", `--\n-- PostgreSQL database cluster dump\n--\n${postgres(17)}`, "is cut"],
  ["a cut gzip file", gzipSync(postgres(17)).subarray(0, -4), "is cut or damaged"],
  ["a newer server's dump", postgres(18), "is a dump of PostgreSQL 18, but the service runs 17"],
  ["a newer server's custom dump", custom(16, "18.1"), "is a dump of PostgreSQL 18, but the service runs 17"],
])("a file with %s is refused", async (_title, content, message) => {
  expect(await failureOf(() => open(content))).toContain(message);
});

it("a custom format that the server cannot read is refused", async () => {
  const reader = { ...postgres17, major: 15 };
  expect(await failureOf(() => open(custom(16, "15.4"), reader))).toContain("convert it with the pg_restore");
  await using dump = await open(custom(14, "15.4"), reader);
  expect(dump.facts).toMatchObject({ format: "custom", databases: ["d9c2k"], major: 15 });
});

it("finds the roles of a dump, also where two chunks meet, and reads it again without gzip", async () => {
  const grants =
    'ALTER TABLE t OWNER TO "Zoë ""Z""";\nGRANT ALL ON TABLE t TO PUBLIC, pg_monitor;\nCREATE POLICY p ON t TO a, b;';
  const content = postgres(16, `${"-".repeat(2 ** 20 - 90)}\n${grants}`);
  await using dump = await open(gzipSync(content));
  expect(dump.facts?.roles).toEqual(['Zoë "Z"', "a", "b"]);
  expect((await buffer(dump.read())).toString() === content).toBe(true);
});

it("MariaDB takes a database of MySQL, and a service's own command any bytes", async () => {
  await using dump = await open(mysql, { database: "mariadb", major: 5 });
  expect(dump.facts?.databases).toEqual(["shop"]);
  await using own = await open(gzipSync("own"), { database: { dump: ["a"], load: ["b"] }, major: undefined });
  expect(await buffer(own.read())).toEqual(gzipSync("own"));
});
