import { describe, expect, it } from "vitest";
import { databaseOf } from "../../../src/plan/images/index.ts";

const digest = `@sha256:${"a".repeat(64)}`;

describe("databaseOf", () => {
  it.each([
    ["postgres:14", "postgres", 14, "/var/lib/postgresql/data"],
    ["postgres:9.6-alpine", "postgres", 9, "/var/lib/postgresql/data"],
    [`localhost:5000/library/postgres:18.1${digest}`, "postgres", 18, "/var/lib/postgresql/18/docker"],
    ["postgres:19beta1", "postgres", 19, "/var/lib/postgresql/19/docker"],
    ["postgres:latest", "postgres", undefined, "/var/lib/postgresql"],
    ["example.com/postgres:20260101", "postgres", undefined, "/var/lib/postgresql"],
    ["pgvector/pgvector:0.8.1-pg18", "postgres", 18, "/var/lib/postgresql/18/docker"],
    ["timescale/timescaledb:2.17.2-pg16", "postgres", 16, "/var/lib/postgresql/data"],
    ["postgis/postgis:17-3.5", "postgres", 17, "/var/lib/postgresql/data"],
    ["ghcr.io/immich-app/postgres:14-vectorchord0.4.3", "postgres", 14, "/var/lib/postgresql/data"],
    ["mysql:8.4", "mysql", 8, "/var/lib/mysql"],
    ["mariadb:lts", "mariadb", undefined, "/var/lib/mysql"],
    ["mongo:8.0-noble", "mongodb", 8, "/data/db"],
  ])("knows %s", (image, engine, major, dataDirectory) =>
    expect(databaseOf(image, {})).toEqual({ engine, major, dataDirectory }),
  );

  it.each(["redis:8", "bitnami/mysql:8.4", "lscr.io/linuxserver/mariadb:11.4.5", "mongo-express:1", "Not An Image"])(
    "does not know %s",
    (image) => expect(databaseOf(image, {})).toBeUndefined(),
  );

  it("follows PGDATA", () => expect(databaseOf("postgres:18", { PGDATA: "/srv/pg/" })?.dataDirectory).toBe("/srv/pg"));
});
