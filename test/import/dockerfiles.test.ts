import { expect, it } from "vitest";
import { valueAt } from "../../src/plan/util/index.ts";
import { imported } from "./imported.ts";

const exposing = (port: number) => `FROM scratch\nCOPY . /srv\nEXPOSE ${port}\n`;

it("several directories become services that call each other, and each gets every env file", () => {
  const files = { "api/Dockerfile": exposing(81), "site/Dockerfile": exposing(3000), "live.env": "WORKERS=4" };
  const env = { WORKERS: "4" };
  expect(imported(files, { from: ["api", "site"], envFiles: ["live.env"] }).sections).toMatchObject({
    images: { builds: { api: { context: "api" }, site: { context: "site" } } },
    services: {
      api: { port: 81, expose: { port: 81 }, env, calls: ["site"] },
      site: { port: 3000, expose: { port: 3000 }, env, calls: ["api"] },
    },
  });
});

it("Dockerfiles of one directory are named by their files", () => {
  const files = {
    "Dockerfile.api": exposing(3000),
    "admin.Dockerfile": exposing(3000),
    "cron/Dockerfile": "FROM scratch\n",
    "Dockerfile.worker": "FROM scratch\n",
  };
  const { sections, open } = imported(files, { from: Object.keys(files) });
  expect(sections["services"]).toMatchObject({
    api: { port: 3000, expose: { port: 3000 } },
    admin: { port: 3000, expose: { port: 3000 } },
  });
  expect(open.ports).toEqual(["cron", "worker"]);
});

it.each([
  [["a/api", "b/api"], "both would be the service api; remove one"],
  [["a/api", "compose.yaml"], "several must all be Compose files or all Dockerfiles"],
])("%j is rejected", (from, message) => {
  const files = {
    "a/api/Dockerfile": exposing(1),
    "b/api/Dockerfile": exposing(2),
    "compose.yaml": "services: { a: { image: a } }",
  };
  expect(() => imported(files, { from })).toThrow(message);
});

it("variants in several directories are named by these", () => {
  const files = { "api/Dockerfile.prod": exposing(1), "a$b/Dockerfile.prod": exposing(2) };
  expect(imported(files, { from: Object.keys(files) }).sections["images"]).toEqual({
    builds: {
      api: { context: "api", dockerfile: "api/Dockerfile.prod" },
      "a-b": { context: "a$b", dockerfile: "a$b/Dockerfile.prod" },
    },
  });
});

it("the Dockerfile of a broker keeps its own port, which is not exposed", () => {
  const { sections } = imported({
    Dockerfile: "FROM rabbitmq:3-management\nCOPY . /etc/rabbitmq\n",
  });
  expect(valueAt(sections, ["services", "web", "port"])).toBe(5672);
  expect(valueAt(sections, ["services", "web", "expose"])).toBeUndefined();
});
