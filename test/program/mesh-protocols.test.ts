import { expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { runnableSections } from "../support/stack-sections.ts";
const dev = runnableSections("dev");
const sectionsOf = (services: object, mode = "install") =>
  ({ ...dev, jobs: {}, services, mesh: { mode } }) as typeof dev;

it("rejects an HTTP route for a database", () => {
  const services = { db: { image: "redis:8", route: { timeoutMillis: 500 } } };
  expect(() => parseConfig(sectionsOf(services))).toThrow(
    'quorum:services.db.protocol is "tcp", but route.timeoutMillis is only supported with http, http2 and grpc',
  );
});

it("leaves services without a mesh unchanged", () => {
  const { db } = parseConfig(sectionsOf({ db: { image: "postgres:18", scrape: { port: 9187 } } }, "off")).services;
  expect(db?.protocol).toBeUndefined();
});
