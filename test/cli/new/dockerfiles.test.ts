import { expect, it } from "vitest";
import { valueAt } from "../../../src/plan/util/index.ts";
import { imported } from "./imported.ts";

const exposing = (port: number) => `FROM scratch\nCOPY . /srv\nEXPOSE ${port}\n`;

it("several directories become services that call each other, each with its own documents", () => {
  const { sections, said } = imported(
    {
      "api/Dockerfile": exposing(81),
      "api/README.md": "docker run -p 8000:81 --env-file .env -v files:/files api",
      "api/.env.example": "MODE=plain\n",
      "site/Dockerfile": exposing(3000),
      "site/README.md": "docker run -p 3000:3000 -v files:/files -v ./a.conf:/etc/a.conf site",
      "site/a.conf": "a",
    },
    ["api", "site"],
  );
  const volumes = { files: { mountPath: "/files", storageGiB: 10 } };
  expect(sections).toMatchObject({
    images: { builds: { api: { context: "api" }, site: { context: "site" } } },
    services: {
      api: { port: 81, servicePort: 81, expose: { port: 8000 }, env: { MODE: "plain" }, volumes, calls: ["site"] },
      site: { expose: { port: 3000 }, config: { "/etc/a.conf": { file: "site/a.conf" } }, volumes, calls: ["api"] },
    },
  });
  expect(valueAt(sections, ["services", "site", "env"])).toBeUndefined();
  expect(said).toContain("api: .env does not exist, so .env.example is read");
});

it("Dockerfiles of one directory are named by their files", () => {
  const files = {
    "Dockerfile.api": exposing(3000),
    "admin.Dockerfile": exposing(3000),
    "cron/Dockerfile": "FROM scratch\n",
    "Dockerfile.worker": "FROM scratch\n",
  };
  const { sections, open } = imported({ ...files, "README.md": "Open http://localhost:3000" }, Object.keys(files));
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
  expect(() => imported(files, from)).toThrow(message);
});

it("variants in several directories are named by these", () => {
  const files = { "api/Dockerfile.prod": exposing(1), "a$b/Dockerfile.prod": exposing(2) };
  expect(imported(files, Object.keys(files)).sections["images"]).toEqual({
    builds: {
      api: { context: "api", dockerfile: "api/Dockerfile.prod" },
      "a-b": { context: "a$b", dockerfile: "a$b/Dockerfile.prod" },
    },
  });
});

it("the Dockerfile of a broker keeps its own port, which is not exposed", () => {
  const { sections, said } = imported({
    Dockerfile: "FROM rabbitmq:3-management\nCOPY . /etc/rabbitmq\n",
    "README.md": "docker build -t web .\ndocker run -p 15672:15672 -p 5672:5672 web",
  });
  expect(valueAt(sections, ["services", "web", "port"])).toBe(5672);
  expect(valueAt(sections, ["services", "web", "expose"])).toBeUndefined();
  expect(said).toContain("the ports of databases and brokers stay in the cluster");
});
