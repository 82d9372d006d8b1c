import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readEnvFile } from "../../../src/cli/new/compose/env-file.ts";
import { appOf } from "../../../src/cli/new/new-stack.ts";
import { openSource } from "../../../src/cli/new/sources.ts";
import { readWords } from "../../../src/cli/options/options.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

function imported(
  files: Readonly<Record<string, string>>,
  shell: Record<string, string> = {},
  from = ["."],
  envFiles: string[] = [],
  stack = "dev",
) {
  const root = temporaryDirectory();
  for (const [path, text] of Object.entries(files)) writeFileSync(join(root, path), text);
  const { sections, remarks, secrets } = appOf(
    openSource(
      from.map((path) => join(root, path)),
      root,
      shell,
      envFiles.map((path) => join(root, path)),
      stack,
    ),
    { shell },
  );
  return { sections, services: sections["services"] as Record<string, object>, remarks, secrets };
}

it.each([
  ["A='it\\'s open'", "it's open"],
  ['A="^\\d+"', "^\\d+"],
  ["A=#ff8800", "#ff8800"],
  ["A: north", "north"],
  ['A=${J:-{"a":1}}', '{"a":1}'],
  ["A=${X:-${Y:-${Z:-x}}}", "x"],
  ["A=1 # one\r\n", "1"],
])("an env file has %j", (line, value) => {
  expect(readEnvFile(line)).toMatchObject({ values: { A: value }, invalidLines: [] });
});

it("a line that is not understood is reported without its text", () => {
  const { remarks } = imported({
    "compose.yaml": "services: { a: { image: x/a } }",
    ".env": "A=1\nnot hunter22\nB='open",
  });
  expect(remarks.slice(0, 2).map(({ text }) => text.slice(0, 32))).toEqual([
    "line 2 of .env is not understood",
    "line 3 of .env is not understood",
  ]);
  expect(JSON.stringify(remarks)).not.toContain("hunter22");
});

describe("several files", () => {
  const files = {
    "base.yaml": 'services: { a: { image: "x/a:${TAG}", ports: ["5678:5678"], command: [debug] } }',
    "prod.yaml": 'services:\n  a:\n    ports: !override ["80:8000"]\n    command: !reset null\n    privileged: true\n',
  };

  it.each([
    [["base.yaml", "prod.yaml"], {}],
    [["."], { ".env": "COMPOSE_FILE=base.yaml:prod.yaml" }],
  ])("are merged from %j, and a remark names its own file", (from, more) => {
    const { services, remarks } = imported({ ...files, ...more }, { TAG: "2" }, from);
    expect(services["a"]).toMatchObject({ image: "x/a:2", port: 8000, expose: { port: 80 } });
    expect(JSON.stringify(services)).not.toMatch(/5678|debug/);
    expect(remarks.at(-1)).toMatchObject({ file: expect.stringMatching(/prod.yaml$/), line: 5 });
  });

  it("must all be Compose files", () => {
    expect(() => imported(files, {}, ["base.yaml", "."])).toThrow(
      /several must all be Compose files or all Dockerfiles/,
    );
  });

  it("and profiles are given by repeating their option", () => {
    const { options } = readWords("new", ["--from=/a", "--from=/b", "--profile=c,d", "--profile=e"]);
    expect(options).toMatchObject({ sources: ["/a", "/b"], profiles: ["c", "d", "e"] });
  });
});

describe("a file for production", () => {
  const main = "services: { a: { image: x/a, command: [watch] }, mail: { image: x/mail } }";
  const forProduction = (files: Record<string, string>) => imported(files, {}, ["."], [], "prod");

  it.each([
    ['ports: ["80:80"]', "own", "compose.prod.yaml is not read for the stack dev"],
    ["restart: always", "dev", "compose.dev.yaml overrides it"],
  ])("is not read for another stack, whose default file has %s", (keys, mode, remark) => {
    const { services, remarks } = imported({
      "compose.yaml": `services: { a: { image: x/a, environment: { MODE: own }, ${keys} } }`,
      "compose.dev.yaml": "services: { a: { environment: { MODE: dev }, ports: [81] } }",
      "compose.prod.yaml": "services: { a: { environment: { MODE: prod } } }",
    });
    expect(services["a"]).toMatchObject({ env: { MODE: mode } });
    expect(JSON.stringify(remarks)).toContain(remark);
  });

  it.each(["prod", "staging"])("and none for development is read for the stack %s", (stack) => {
    const files = {
      "compose.yaml": main,
      "compose.dev.yaml": "services: { a: { ports: [81] }, tool: { image: x/t } }",
    };
    expect(Object.keys(imported(files, {}, ["."], [], stack).services)).toEqual(["a", "mail"]);
    const alone = { ...files, "compose.prod.yaml": "services: { a: { image: x/a } }" };
    expect(Object.keys(imported(alone, {}, ["."], [], stack).services)).toEqual(["a"]);
  });

  it.each([
    ["{ a: { image: x/a } }", ["a"], "read instead of compose.yaml, so there is no mail"],
    ["{ a: { restart: always } }", ["a", "mail"], "compose.prod.yaml overrides it"],
    ["{ a: { image: x/a, depends_on: [mail] } }", ["a", "mail"], "compose.prod.yaml overrides it"],
  ])("with %s gives %j", (own, names, remark) => {
    const { services, remarks } = forProduction({ "compose.yaml": main, "compose.prod.yaml": `services: ${own}` });
    expect(Object.keys(services)).toEqual(names);
    expect(JSON.stringify(remarks)).toContain(remark);
  });

  it.each(["{ environment: { A: one } }", '{ image: x/a, environment: { A: one }, ports: ["80:80"] }'])(
    "that names the image is merged over %s",
    (base) => {
      const files = {
        "compose.yaml": `services: { a: ${base} }`,
        "compose.prod.yaml": "services: { a: { image: x/b } }",
      };
      expect(forProduction(files).services["a"]).toMatchObject({ image: "x/b:latest", env: { A: "one" } });
    },
  );
});

it("an env file of the user replaces the variables of the README", () => {
  const files = {
    Dockerfile: "FROM scratch",
    "README.md": "docker run -p 80:80 -e MODE=demo web",
    "live.env": "MODE=live",
  };
  expect(Object.values(imported(files, {}, ["."], ["live.env"]).services)).toMatchObject([{ env: { MODE: "live" } }]);
});

describe("the example of an env file", () => {
  const required = "services: { a: { image: x/a, env_file: .env, profiles: [web] } }";
  const example = "COMPOSE_PROFILES=web\nMODE=north\nSESSION_SECRET=change-me\nMAIL_PASSWORD=";

  it.each([".env.example", ".env-sample"])("%s is read if the file is required, with new secrets", (name) => {
    const { services, remarks, secrets } = imported({ "compose.yaml": required, [name]: example });
    expect(services["a"]).toMatchObject({
      env: { MODE: "north" },
      secrets: { generated: { SESSION_SECRET: "a/session-secret" } },
    });
    expect(JSON.stringify([services, secrets])).not.toContain("change-me");
    expect(JSON.stringify(remarks)).toMatch(`.env does not exist, so ${name} is read`);
    expect(JSON.stringify(remarks)).toMatch("has no value for MAIL_PASSWORD");
  });

  it.each([
    ["${MODE}", {}, "north"],
    ["${MODE:-south}", {}, "south"],
    ["${MODE}", { ".env": "MODE=west" }, "west"],
  ])("makes of %s and %j the value %s", (value, more, expected) => {
    const text = `services: { a: { image: x/a, environment: { M: "${value}" } } }`;
    const { services } = imported({ "compose.yaml": text, ".env.example": example, ...more });
    expect(services["a"]).toMatchObject({ env: { M: expected } });
  });

  it("is named as the source of a key that cannot be generated", () => {
    const { remarks } = imported({ "compose.yaml": required, ".env.example": `${example}\nAPP_KEY=base64:AAAA` });
    expect(JSON.stringify(remarks)).toContain("the example's value of APP_KEY is kept");
  });
});

describe("--env-file", () => {
  const files = { ".env": "A=1\nB=1", "one.env": "A=2", "two.env": "A=3" };

  it.each([".", "compose.yaml"])("replaces .env for %s, and the last one takes precedence", (from) => {
    const text = 'services: { a: { image: "x/a:${A}${B:-0}" } }';
    const { services } = imported({ ...files, "compose.yaml": text }, {}, [from], ["one.env", "two.env"]);
    expect(services["a"]).toMatchObject({ image: "x/a:30" });
  });

  it("sets the variables of a Dockerfile's container; without it, .env is named", () => {
    const project = { ...files, Dockerfile: "FROM scratch" };
    expect(Object.values(imported(project, {}, ["."], ["one.env"]).services)).toMatchObject([{ env: { A: "2" } }]);
    expect(JSON.stringify(imported(project).remarks)).toContain(".env is not read");
  });

  it("must exist", () => {
    expect(() => imported({ Dockerfile: "" }, {}, ["."], ["no.env"])).toThrow(/--env-file is .*no.env, but/);
  });
});

it("a Dockerfile gets the port of fly.toml", () => {
  const fly = '[env]\n  PORT = "8081"\n[http_service]\n  internal_port = 8081\n';
  const { services } = imported({ Dockerfile: "FROM scratch", "fly.toml": fly });
  expect(Object.values(services)).toMatchObject([{ port: 8081, expose: { port: 8081 }, env: { PORT: "8081" } }]);
});

it("an image's health check that cannot pass without a shell is skipped and named", () => {
  const Dockerfile = 'FROM scratch\nEXPOSE 81\nHEALTHCHECK CMD ["check", "||", "exit", "1"]';
  const { services, remarks } = imported({ Dockerfile });
  expect(Object.values(services)[0]).not.toHaveProperty("probes");
  expect(JSON.stringify(remarks)).toContain("has || or && but no shell");
});

it("a missing .env that is mounted does not become a volume", () => {
  const { services, remarks } = imported({
    "compose.yaml": "services: { a: { image: x/a, volumes: [./.env:/a/.env] } }",
  });
  expect(services["a"]).not.toHaveProperty("volumes");
  expect(JSON.stringify(remarks)).toMatch(/.env does not exist, so a does not get it/);
});

it("a limit of 0 is none", () => {
  const text = 'services: { a: { image: "x/a:1", deploy: { resources: { limits: { cpus: "0", memory: "0" } } } } }';
  expect(imported({ "compose.yaml": text }).services["a"]).not.toHaveProperty("resources");
});

it("secrets of the shell are only written to the secrets file", () => {
  const text = `services:
  a:
    image: x/a:1
    working_dir: /\${API_TOKEN}
    environment: [API_TOKEN, "HEADER=Bearer \${API_TOKEN}", MODE]
    command: [run, "\${STORE}", "-k\${PIN_SECRET}"]
    healthcheck: { test: "curl -f http://localhost:80/up?t=\${API_TOKEN}" }
  b: { build: { context: ., args: { NPM: "\${API_TOKEN}" } } }
`;
  const shell = { API_TOKEN: "hunter22", PIN_SECRET: "zq", STORE: "https://me:opensesame@example.org", MODE: "fast" };
  const { sections, services, remarks, secrets } = imported({ "compose.yaml": text }, shell);
  expect(JSON.stringify([sections, remarks])).not.toMatch(/hunter22|zq|opensesame|u0003/);
  expect(services["a"]).toMatchObject({
    env: { HEADER: "Bearer $(API_TOKEN)", MODE: "fast" },
    args: ["run", "https://me:$(STORE)@example.org", "-k$(PIN_SECRET)"],
  });
  expect(new Set(Object.values(secrets))).toEqual(new Set(["hunter22", "zq", "opensesame"]));
});

describe("an equal placeholder", () => {
  it.each([
    ["in the file", () => "replaceme"],
    ["in variables", (name: string) => `\${${name}}`],
  ])("%s becomes a secret for each purpose", (_, value) => {
    const { services, remarks } = imported({
      ".env": "KEY=replaceme\nLOGIN_PASSWORD=replaceme\nSQL_PASSWORD=replaceme\nCACHE_PASSWORD=replaceme",
      "compose.yaml": `services:
  web:
    image: x/desk:1
    environment:
      SECRET_KEY: ${value("KEY")}
      ADMIN_PASSWORD: ${value("LOGIN_PASSWORD")}
      ADMIN_EMAIL: replaceme@example.org
      DATABASE_URL: postgres://postgres:${value("SQL_PASSWORD")}@db/postgres
      CACHE_URL: redis://:${value("CACHE_PASSWORD")}@cache
  worker: { image: "x/desk:1", environment: { SECRET_KEY: "${value("KEY")}", DB_PASS: replaceme } }
  db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: "${value("SQL_PASSWORD")}" } }
  cache: { image: "redis:8", command: "--requirepass ${value("CACHE_PASSWORD")}" }
`,
    });
    const [key, db, cache] = ["web/secret-key", "db/password", "cache/password"];
    expect(services).toMatchObject({
      web: {
        env: { ADMIN_EMAIL: "replaceme@example.org", DATABASE_URL: "postgres://postgres:$(DB_PASSWORD)@db/postgres" },
        secrets: {
          generated: { SECRET_KEY: key, ADMIN_PASSWORD: "web/admin-password", DB_PASSWORD: db, CACHE_PASSWORD: cache },
        },
      },
      worker: { secrets: { generated: { SECRET_KEY: key, DB_PASS: db } } },
      db: { secrets: { generated: { POSTGRES_PASSWORD: db } } },
      cache: { secrets: { generated: { CACHE_PASSWORD: cache } } },
    });
    expect(JSON.stringify(remarks)).toContain("each gets its own secret");
  });
});
