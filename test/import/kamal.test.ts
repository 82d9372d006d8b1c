import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { imported, repository } from "./imported.ts";

const Dockerfile = 'FROM ruby:3.4-slim\nWORKDIR /rails\nCOPY . .\nUSER 1000\nEXPOSE 80\nCMD ["bin/rails", "server"]\n';
const deploy = `service: shop
image: someone/shop
servers:
  web: [192.0.2.1]
proxy: { host: old.example.com }
registry:
  password: [KAMAL_REGISTRY_PASSWORD]
env:
  secret: [RAILS_MASTER_KEY]
  clear:
    SOLID_QUEUE_IN_PUMA: true
    GREETING: costs $5
    # RUBY: <%= ENV["RUBY"] %>
volumes: ["shop_storage:/rails/storage"]
`;
const rails = { Dockerfile, "config/deploy.yml": deploy };
const withKeys = (more: string, stack = "prod") =>
  imported({ Dockerfile, "config/deploy.yml": `service: shop\n${more}` }, { stack });

it("a new Rails app gets its volume and its variables, and the command for its master key", () => {
  const untracked = { "config/master.key": "0123456789abcdef" };
  const files = { ...rails, ".kamal/secrets": "RAILS_MASTER_KEY=$(cat config/master.key)\n" };
  const { services, said, note, secrets } = imported(files, { stack: "prod", untracked });
  expect(services["web"]).toMatchObject({
    port: 80,
    strategy: "RollingUpdate",
    env: { SOLID_QUEUE_IN_PUMA: "true", GREETING: "costs $5" },
    secrets: { env: { RAILS_MASTER_KEY: { secure: "unset" } } },
    volumes: { "shop-storage": { mountPath: "/rails/storage", storageGiB: 10 } },
  });
  expect(said).toContain("npx quorum secret set RAILS_MASTER_KEY --stack prod < config/master.key");
  expect(said).not.toMatch(/lost with its pod|is not read|template|REGISTRY/);
  expect([note, secrets]).toEqual(["read Dockerfile and config/deploy.yml", {}]);
});

it("an env file gives the value of a secret, also under Kamal's alias", () => {
  const files = {
    Dockerfile,
    "config/deploy.yml": "service: shop\nenv: { secret: [KEY, 'DB_PASSWORD:MAIN_PASSWORD'] }",
  };
  const untracked = { "prod.env": "KEY=first-value\nMAIN_PASSWORD=second-value\n" };
  const { secrets, said } = imported(files, { untracked, envFiles: ["prod.env"] });
  expect(secrets).toMatchObject({
    "services.web.secrets.env.KEY": "first-value",
    "services.web.secrets.env.DB_PASSWORD": "second-value",
  });
  expect(said).not.toContain("requires");
});

it("no template or script is run, and what they would give is named", () => {
  const root = repository({
    Dockerfile,
    "config/deploy.yml": `<% system("touch ran") %>
service: shop
env:
  clear: { REVISION: <%= \`touch ran\` %>, PLAIN: a }
  secret: [TOKEN]
volumes: ["<%= name %>:/data", "logs:<%= path %>"]
`,
    ".kamal/secrets": "TOKEN=$(touch ran)\n",
  });
  const { services, said, sections } = imported(root);
  expect(services["web"]).toMatchObject({ env: { PLAIN: "a" }, volumes: { data: { mountPath: "/data" } } });
  expect(said).toMatch(/has code that is not run[^]*template for REVISION[^]*mounts …, which is left out/);
  expect(JSON.stringify(sections)).not.toMatch(/touch|\uE000|REVISION/);
  expect([existsSync(join(root, "ran")), existsSync("ran")]).toEqual([false, false]);
});

it.each([
  [
    "accessories: { db: { image: mysql }, cache: { image: redis } }",
    "accessories of config/deploy.yml are left out: db, cache",
  ],
  ["servers: { web: [a], job: { hosts: [a], cmd: bin/jobs } }", "further roles of config/deploy.yml are left out: job"],
  ["servers: { web: { options: { memory: 2g } } }", "servers.web.options.memory, which is left out"],
  ["volumes: ['/etc/app/app.yml:/rails/app.yml']", "mounts /rails/app.yml, which is left out"],
  [
    "proxy: { host: old.example.com }\nenv: { BASE_URL: 'https://old.example.com' }",
    "BASE_URL has the hostname of Kamal's",
  ],
  ["env: [", "config/deploy.yml is not read"],
])("%s gets a comment", (keys, comment) => {
  expect(withKeys(keys).said).toContain(comment);
});

it("the primary role, the proxy and the builder are translated", () => {
  const { services, builds } = withKeys(`primary_role: site
servers: { site: { cmd: bin/puma -t 4, env: { clear: { A: role } }, options: { volume: "/srv/files:/rails/files" } } }
env: { A: shared, B: shared }
proxy: { app_port: 3000, healthcheck: { path: /health } }
builder: { args: { RUBY_VERSION: 3.4.1 }, secrets: [GITHUB_TOKEN] }`);
  expect(services["web"]).toMatchObject({
    port: 3000,
    probes: "/health",
    args: ["bin/puma", "-t", "4"],
    env: { A: "role", B: "shared" },
    volumes: { files: { mountPath: "/rails/files", storageGiB: 10 } },
  });
  expect(builds["web"]).toMatchObject({
    args: { RUBY_VERSION: "3.4.1" },
    secrets: { GITHUB_TOKEN: { environment: "GITHUB_TOKEN" } },
  });
});

it.each([
  ["prod", "live"],
  ["staging", "costs $5"],
])("stack %s takes only its own destination", (stack, value) => {
  const files = { ...rails, "config/deploy.production.yml": "env: { clear: { GREETING: live } }" };
  expect(imported(files, { stack }).services["web"]).toMatchObject({
    env: { GREETING: value, SOLID_QUEUE_IN_PUMA: "true" },
  });
});

it("a Compose file takes precedence, and the files of other tools are named", () => {
  const others = { "compose.yaml": "services: { web: { build: . } }", "fly.toml": "", "render.yaml": "" };
  const { services, said } = imported({ ...rails, ...others });
  expect(services["web"]).not.toHaveProperty("volumes");
  expect(said).toContain("config/deploy.yml, fly.toml, render.yaml is not read");
  expect(said).toContain("web: the files that it writes are lost with its pod");
});
