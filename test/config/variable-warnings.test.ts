import { expect, test } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { shopSections } from "../support/shop-stack.ts";

const image = "registry.example.com/shop:1.0.0";
const secrets = { generated: { DB_PASSWORD: "db/password" } };

function warningsOf(web: object, options: Parameters<typeof parseConfig>[1] = {}): readonly string[] {
  const services = {
    redis: { image: "redis:8" },
    front: { image, port: 3000, expose: { port: 3000 } },
    web: { image, port: 8000, calls: ["redis"], secrets, ...web },
    worker: { like: "web", command: ["work"] },
  };
  const sections = { edition: 4, security: { generatedSecrets: { db: {} } }, services };
  return parseConfig(shopSections(sections), options).warnings;
}

test.each([
  [
    { env: { URL: "postgres://a:${DB_PASSWORD}@db/a" } },
    "env.URL has ${DB_PASSWORD}, which no shell expands, so the process gets that text; write $(DB_PASSWORD), or $${DB_PASSWORD}",
  ],
  [{ env: { LEVEL: "${LOG:-info}" } }, "set LOG and write $(LOG)"],
  [{ command: ["gunicorn", "--bind=:$PORT"] }, "command has $PORT, which no shell expands"],
  [{ args: ["--port", "${PORT}"] }, "args has ${PORT}"],
  [
    { env: { URL: "postgres://a:$(DB_PASWORD)@db/a" } },
    "no such variable, so the process gets that text; did you mean $(DB_PASSWORD)?",
  ],
  [{ args: ["--home=$(GOPATH)"] }, "those of the image do not count"],
  [{ env: { A: "$(B)", B: "1" } }, "env.A has $(B), but Kubernetes only knows earlier variables"],
  [{ env: { PATH: "/app/bin:$(PATH)" } }, "cannot refer to itself"],
  [
    { env: { CACHE: "redis://:hunter2@localhost:6379/0" } },
    "env.CACHE has localhost with port 6379, which is its own pod, but that is the port of redis; write redis as the host",
  ],
  [{ env: { CACHE: "redis://localhost/0" } }, "the port of redis"],
  [{ env: { REDIS_HOST: "127.0.0.1", REDIS_PORT: "6379" } }, "env.REDIS_HOST has 127.0.0.1"],
  [{ args: ["--cache=localhost:6379"], calls: [] }, "write redis as the host, and add it to calls"],
])("%j is named once, where it is written", (web, text) => {
  const warnings = warningsOf(web);
  expect(warnings).toEqual([expect.stringContaining(text)]);
  expect(warnings.join()).toMatch(/^quorum:services\.web\.(?!.*hunter2)/);
});

test.each([
  { env: { A: "1", B: "$(A):$(PORT):$(DB_PASSWORD)" }, args: ["$(B)"] },
  { env: { A: "$${NAME} $$(NAME) $2a$10$ABC ${lower} $(date)" } },
  { command: ["sh", "-c", "serve:${PORT}:$(UNAME)"] },
  { args: ["-c", "${START}"] },
  { args: ["exec serve --port ${PORT}"] },
  { env: { LOG_FORMAT: "${LEVEL}", SPRING_DATASOURCE_URL: "${DB}", SITE: "listen ${PORT};\nroot /a;" } },
  { env: { CONF: "${PORT}" }, command: ["sh", "-c", "echo $CONF | envsubst"] },
  { env: { URL: "$(FROM_SOURCE)" }, envFrom: [{ secretRef: { name: "other" } }] },
  { env: { CACHE: "localhost:6379" }, pod: { containers: [{ name: "proxy", image }] } },
  { env: { SELF: "http://localhost:8000", OTHER: "localhost:9999", SITE: "http://localhost:3000" } },
  { env: { CORS_ORIGIN: "http://localhost:6379" }, args: ["--listen", "127.0.0.1:6379"] },
])("%j is no mistake", (web) => {
  expect(warningsOf(web)).toEqual([]);
});

test("an encrypted value is not examined", () => {
  const encrypted = [["services", "web", "env", "KEY"]];
  const env = { KEY: "a${PART_OF_IT}", OTHER: "${PORT}" };
  expect(warningsOf({ env }, { secretSections: ["services"], encrypted })).toEqual([
    expect.stringContaining("env.OTHER"),
  ]);
});
