import { expect, it } from "vitest";
import { valueAt } from "../../src/plan/util/index.ts";
import { imported } from "./imported.ts";

const Dockerfile = "FROM scratch\nCOPY . /srv\nCMD java -jar app.jar\n";

function converted(keys: object, files: Readonly<Record<string, string>>, others = {}) {
  const services = { web: { build: ".", ...keys }, ...others };
  const app = imported({ Dockerfile, "compose.yaml": JSON.stringify({ services }), ...files });
  return { ...app, at: (key: string) => valueAt(app.sections, ["services", "web", key]) };
}

it.each([
  ["web", false],
  ["web_app", true],
])("nginx's upstream web_app with the server %s needs an edit: %s", (host, isNamed) => {
  const files = { "site.conf": `upstream web_app { server ${host}:80; }\nproxy_pass http://web_app;` };
  const proxy = { image: "nginx:1.29", volumes: ["./site.conf:/etc/nginx/conf.d/default.conf"] };
  const { said } = converted({ container_name: "web_app" }, files, { proxy });
  expect(said.includes("contains web_app")).toBe(isNamed);
});

it("Oracle gets a password that it accepts, and no load balancer", () => {
  const db = { image: "gvenzl/oracle-xe:21", ports: ["1521:1521"], environment: { ORACLE_PASSWORD: "example" } };
  const { sections } = converted({ environment: { DB_PASSWORD: "example" } }, {}, { db });
  expect(sections).toHaveProperty("security.generatedSecrets", { db: { length: 30 } });
  expect(sections).toHaveProperty("services.web.secrets.generated.DB_PASSWORD", "db/password");
  expect(sections).not.toHaveProperty("services.db.expose");
});

it("a short password with a word after PWD stays out of the stack file", () => {
  const { sections } = converted({ env_file: ".env" }, { ".env": "DB_PWD_ROOT=tiny\n" });
  expect(JSON.stringify(sections)).not.toContain("tiny");
});
