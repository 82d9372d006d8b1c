// Projects in which a guess would write something that the user has not stated. Each says what is right in its first lines.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { imageFacts } from "../../src/import/images/image-facts.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { imported } from "./imported.ts";

const bases = ["node:22-slim", "python:3.13-slim", "ruby:3.4-slim", "golang:1.25", "busybox:1.37"];
const images = new Map(bases.map((name) => [name, imageFacts({ config: {}, history: [] })]));

function project(name: string, stack = "dev") {
  const directory = join(temporaryDirectory(), "web");
  cpSync(join(import.meta.dirname, "guesses", name), directory, { recursive: true });
  const app = imported(directory, { stack, images });
  return { ...app, written: JSON.stringify([app.sections, app.todos]) };
}

it("no value of a private env file is in the stack file", () => {
  const { written, secrets } = project("private-env");
  expect(written).not.toMatch(/made-up|example\.com/);
  expect(
    Object.values(secrets)
      .map((value) => /made-up-(\d)/.exec(value)?.[1])
      .join(""),
  ).toBe("12345678");
});

it("a test stack does not read the file for production, and names it", () => {
  const { jobs, written, secrets, note } = project("prod-file", "test");
  expect(jobs["migrate"]).toMatchObject({ env: { DATABASE_URL: "postgres://shop:$(DB_PASSWORD)@db/shop" } });
  expect([written.includes("5432"), secrets]).toEqual([false, {}]);
  expect(note).toBe("read compose.yaml; not read without --from: compose.prod.yaml");
});

it("the stack prod reads it, and says so", () => {
  const { secrets, note, jobs, said } = project("prod-file", "prod");
  expect(secrets["jobs.migrate.secrets.env.DATABASE_URL"]).toContain("orders.db.example.com");
  expect(note).toBe("read compose.yaml and compose.prod.yaml, as the stack is prod");
  expect(jobs["migrate"]).not.toHaveProperty("outbound");
  expect(said).toContain("migrate: DATABASE_URL has a server outside the stack");
});

it("nothing of a README is deployed", () => {
  expect(project("readme-demo", "prod").written).not.toMatch(/AUTH_DISABLED|SEED_DEMO/);
});

it("an example gives names, and no values", () => {
  const { services, secrets, said, written } = project("env-example", "prod");
  expect([services["web"]?.["env"], services["web"]?.["secrets"], secrets]).toEqual([undefined, undefined, {}]);
  expect(said).toContain("web: .env.example lists DEBUG, SKIP_AUTH, CORS_ORIGINS, SESSION_SECRET;");
  expect(written).not.toContain("0000");
});

it.each(["uploads-views", "data-keep", "reference-db"])(
  "in %s, no volume covers code, and the image is the Dockerfile's",
  (name) => {
    const { services, builds, said } = project(name);
    expect(Object.values(builds)).toEqual([{ context: "." }]);
    expect(Object.values(services).map((keys) => [keys["volumes"], keys["pod"]])).toEqual([[undefined, undefined]]);
    expect(said).toContain("what the app writes to /app is lost with its pod");
  },
);

it("settings keep their values, whatever their names", () => {
  const { services, sections } = project("settings-randomized");
  expect(services["api"]?.["env"]).toEqual({
    ROUTING_KEY: "orders.created",
    PARTITION_KEY: "tenant",
    TOKENIZER_MODEL: "bert-base-uncased",
    OIDC_TOKEN_ENDPOINT: "https://login.example.com/oauth/token",
    PASSWORD_HASHER: "argon2",
    SECRETS_BACKEND: "vault",
  });
  expect(sections).not.toHaveProperty("security");
});

it("a variable with a user's ID does not make it root", () => {
  const { api } = project("uid-root", "prod").services;
  expect([api?.["user"], api?.["podSecurity"]]).toEqual(["1000", undefined]);
});

it("health checks stay, whatever the code has", () => {
  expect(project("health-library").services).toMatchObject({
    api: { probes: "/readyz" },
    admin: { probes: { path: "/status", port: 9464 } },
  });
});

it("a service that others merge in is a service too", () => {
  expect(Object.keys(project("anchor-worker").services)).toEqual(["worker", "worker-mail"]);
});

it("the end of an image's name makes no database of it", () => {
  const { reports, loader } = project("image-suffix").services;
  expect([reports?.["expose"], loader?.["port"]]).toEqual([{ port: 8080 }, undefined]);
});

it("an awaited job stays, however little it does", () => {
  expect(project("setup-dropped").jobs).toMatchObject({ setup: { before: ["api"] } });
});

it("no file of the code renames a service", () => {
  expect(project("renamed-by-test").services).toMatchObject({ api: { calls: ["db"] }, db: { image: "postgres:18" } });
});
