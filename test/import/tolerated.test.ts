// What Docker tolerates, and a pod does not.
import { expect, it } from "vitest";
import { imageFacts } from "../../src/import/images/image-facts.ts";
import { valueAt } from "../../src/plan/util/index.ts";
import { imported } from "./imported.ts";

const Dockerfile = "FROM scratch\nCOPY . /srv\n";

function converted(services: object, files: Readonly<Record<string, string>> = {}) {
  const app = imported({ Dockerfile, "compose.yaml": JSON.stringify({ services }), ...files });
  return { ...app, at: (path: string) => valueAt(app.sections, path.split(".")) };
}

it("other servers keep a directory with code as data, and get a log that they read", () => {
  const site = { image: "drupal:11", volumes: ["./sites:/opt/drupal/web/sites"] };
  const reader = { image: "example/reader", volumes: ["./web.log:/input/web.log"] };
  const { at } = converted({ site, reader }, { "sites/index.php": "", "web.log": "GET /\n" });
  expect(at("services.site.volumes.sites.mountPath")).toBe("/opt/drupal/web/sites");
  expect(at("services.reader.config")).toEqual({ "/input/web.log": { file: "web.log" } });
});

it("a database that a script starts keeps the port for its clients", () => {
  const db = { image: "mongo:8", entrypoint: ["/start.sh"], volumes: ["./start.sh:/start.sh"] };
  const { at } = converted(
    { db, web: { build: ".", environment: { DB_HOST: "db" } } },
    { "start.sh": "#!/bin/sh\n$SERVER\n" },
  );
  expect(at("services.web.calls")).toEqual(["db"]);
});

function withImage(services: object, config: object, texts: Readonly<Record<string, string>> = {}) {
  const images = new Map([["example/tool", imageFacts({ config, history: [] })]]);
  return imported({ "compose.yaml": JSON.stringify({ services }), ...texts }, { images }).sections;
}

it.each([
  [{}, ["mongo"]],
  [{ URL: "" }, undefined],
])("an image whose own variable has an address, with the environment %j, calls %j", (environment, calls) => {
  const services = {
    tool: { image: "example/tool", environment },
    web: { image: "example/web", depends_on: ["mongo"] },
    mongo: { image: "mongo:8" },
  };
  const sections = withImage(services, { Env: ["URL=mongodb://mongo:27017"] });
  expect(valueAt(sections, ["services", "tool", "calls"])).toEqual(calls);
});

it("nginx starts after the services whose names it looks up", () => {
  const { at } = converted({ proxy: { image: "nginx:1.29", depends_on: ["web"] }, web: { build: ".", expose: [80] } });
  expect(at("services.proxy.after")).toEqual(["web"]);
});

it("nginx does not wait for a service whose job needs its claim", () => {
  const { at } = converted({
    proxy: { image: "nginx:1.29", depends_on: ["web"], volumes: ["static:/static"] },
    assets: { build: ".", volumes: ["static:/out"] },
    web: { build: ".", expose: [80], depends_on: { assets: { condition: "service_completed_successfully" } } },
  });
  expect(at("jobs.assets.volumes.static.persistentVolumeClaim.claimName")).toBe("proxy-static");
  expect(at("services.proxy.after")).toBeUndefined();
});

it.each([
  { image: "postgres:18", command: "psql postgresql://app@db:5432/postgres -f /seed.sql" },
  { image: "cassandra:5", command: ["bash", "-c", "sleep 60 && cqlsh cassandra < /seed.cql"] },
  { image: "mongo:8", entrypoint: ["/seed.sh"], volumes: ["./seed.sh:/seed.sh"] },
])("no service waits for the port of %j", (seed) => {
  const { at } = converted({ seed, web: { build: ".", depends_on: ["seed"] } }, { "seed.sh": "mongosh --host db" });
  expect(at("services.web.after")).toBeUndefined();
});

it.each([
  ["/app", "config"],
  ["/srv/uploads", "volumes"],
])("pages that are mounted into nginx at %s become %s", (target, key) => {
  const { at } = converted({ web: { image: "nginx:1.29", volumes: [`./dist:${target}`] } }, { "dist/index.html": "" });
  expect(at(`services.web.${key}`)).toBeDefined();
});
