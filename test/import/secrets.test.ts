import { describe, expect, it } from "vitest";
import { resources, translateText } from "./translate-text.ts";

const unset = { secure: "unset" };

it("an empty password stays empty, except for a database that does not start without one", () => {
  const { services } = translateText(
    `services:
  web: { image: "x/web:1", env_file: .env, depends_on: [db, cache] }
  db: { image: "postgres:17", environment: ["POSTGRES_PASSWORD="] }
  cache: { image: "redis:8", env_file: .env }
  sql: { image: "mysql:8", environment: { MYSQL_ROOT_PASSWORD: "", MYSQL_ALLOW_EMPTY_PASSWORD: "yes" } }
`,
    { ".env": "POSTGRES_PASSWORD=\nREDIS_PASSWORD=\nOTHER_API_KEY=\n" },
  );
  const generated = { POSTGRES_PASSWORD: "db/password" };
  expect(services).toMatchObject({
    web: { env: { REDIS_PASSWORD: "", OTHER_API_KEY: "" }, secrets: { generated } },
    db: { secrets: { generated } },
    cache: { env: { REDIS_PASSWORD: "" } },
    sql: { env: { MYSQL_ROOT_PASSWORD: "" } },
  });
});

it("a secret without a value is generated, and is the same in every use of its variable", () => {
  const { services, remarks } = translateText(`services:
  web: { image: "x/web:1", environment: { URL: "postgres://me:\${PW}@db/x", TITLE: "by \${PW}", MAIL_API_KEY: "\${MAIL_API_KEY}" } }
  db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: "\${PW:?is needed}" } }
`);
  expect(services).toMatchObject({
    web: {
      env: { URL: "postgres://me:$(DB_PASSWORD)@db/x", TITLE: "by $(DB_PASSWORD)", MAIL_API_KEY: "" },
      secrets: { generated: { DB_PASSWORD: "db/password" } },
    },
    db: { secrets: { generated: { POSTGRES_PASSWORD: "db/password" } } },
  });
  expect(remarks).toEqual([expect.stringContaining("no value is set for MAIL_API_KEY, so it is empty")]);
});

it.each([
  ["its callers' image", "depends_on: [db]", "depends_on: [db]", {}],
  [
    "a file",
    'volumes: ["./a.yml:/a.yml"]',
    "environment: { PASSWORD: letters }",
    { "a.yml": "db: me:letters@db:5432" },
  ],
])("a database keeps the password that only %s can know", (_, web, worker, texts) => {
  const { secrets } = translateText(
    `services:
  web: { image: "x/web:1", ${web} }
  worker: { image: "x/web:1", ${worker} }
  db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: letters } }
`,
    texts,
  );
  expect(secrets).toMatchObject({ "services.db.secrets.env.POSTGRES_PASSWORD": "letters" });
});

it("a cache's password is a secret, regardless of its variable name", () => {
  const { services } = translateText(`services:
  web: { image: "x/web:1", environment: { CACHE_AUTH: letters } }
  cache: { image: "redis:8", command: --requirepass letters }
`);
  expect(services).toMatchObject({
    web: { secrets: { generated: { CACHE_AUTH: "cache/password" } } },
    cache: { args: ["--requirepass", "$(CACHE_PASSWORD)"] },
  });
});

it.each(["letters", "${REDIS_PASSWORD}"])(
  "a password that is only in a cache's command and a URL is regenerated: %s",
  (password) => {
    const { services, secrets } = translateText(`services:
  web: { image: "x/web:1", environment: { URL: "redis://:${password}@cache" } }
  cache: { image: "redis:8", command: "--requirepass ${password}" }
`);
    const generated = { CACHE_PASSWORD: "cache/password" };
    expect(services).toMatchObject({
      web: { env: { URL: "redis://:$(CACHE_PASSWORD)@cache" }, secrets: { generated } },
      cache: { args: ["--requirepass", "$(CACHE_PASSWORD)"], secrets: { generated } },
    });
    expect(secrets).toEqual({});
  },
);

it.each([
  ["is empty", { environment: { A: "${NAME}" } }],
  ["is in a command", { command: "serve --with=${NAME}" }],
  ["has no value", { environment: ["NAME"] }],
  ["has a space after its name", { environment: ["NAME = x"] }],
])("the comment on a variable that %s keeps the value of a secret out of the stack file", (_, keys) => {
  const [ofKey, ofUnknown] = ["MAIL_API_KEY", "SENTRY_DSN"].map((name) => {
    const compose = JSON.stringify({ services: { web: { image: "x/web:1", ...keys } } });
    return translateText(compose.replace("NAME", name)).remarks.join();
  });
  const asSecret = "write only { secure: unset } in secrets.env, and run npx quorum secret set";
  expect(ofKey).toContain(`; to set it, ${asSecret}`);
  expect(ofKey).not.toContain("plain");
  expect(ofUnknown).toContain(`; for a password or a key, ${asSecret}`);
});

it("a secret file can come from a variable, and is reported if that is unset", () => {
  const { secrets, remarks } = translateText(
    'services: { web: { image: "x/web:1", secrets: [key, none] } }\nsecrets: { key: { environment: KEY } }\n',
    { ".env": "KEY=letters" },
  );
  expect(secrets).toEqual({ 'services.web.secrets.files["/run/secrets/key"]': "letters" });
  expect(remarks).toEqual([expect.stringMatching(/^none cannot be read; .*only \{ secure: unset \} in secrets.files/)]);
});

it("a name with dots gets its secret through another variable, and a service's secrets stay distinct", () => {
  const environment = "{ app.db.password: letters, DB_PASSWORD: others, REDIS_PASSWORD: more }";
  const { services } = translateText(`services: { web: { image: "x/web:1", environment: ${environment} } }`);
  expect(services).toMatchObject({
    web: {
      env: { "app.db.password": "$(APP_DB_PASSWORD)" },
      secrets: {
        env: { APP_DB_PASSWORD: unset, DB_PASSWORD: unset, REDIS_PASSWORD: unset },
      },
    },
  });
});

describe("the password of a database", () => {
  const translated = (app: string, texts = {}, [user, password] = ["shop", "hunter22"], hasClient = false) =>
    translateText(
      `services:
  db: { image: "mysql:8", environment: { MYSQL_USER: "${user}", MYSQL_PASSWORD: "${password}" } }
  app: { image: "x/app:1", ${app} }
  ${hasClient ? `worker: { image: "x/app:1", environment: { DB_PASSWORD: ${password} } }` : ""}
secrets: { pw: { file: ./pw.txt } }
`,
      texts,
    );
  const inDatabase = (services: Record<string, object> | undefined) => services?.["db"] as { secrets: object };

  it.each([
    ["DSN", "shop:hunter22@tcp(db:3306)/shop", "shop:$(DB_PASSWORD)@tcp(db:3306)/shop"],
    ["CONNECTION", "Server=db;User=shop;Password=hunter22", "Server=db;User=shop;Password=$(DB_PASSWORD)"],
  ])("is regenerated, and is the same in the caller's %s", (name, value, text) => {
    const { services } = translated(`environment: { ${name}: '${value}' }`);
    expect(services).toMatchObject({ app: { env: { [name]: text } } });
    expect(inDatabase(services).secrets).toEqual({ generated: { MYSQL_PASSWORD: "db/password" } });
  });

  it("that equals the user name does not change the user name", () => {
    const url = "mysql://wordpress:wordpress@db/wordpress?pool=wordpresses";
    const { services } = translated(`environment: { URL: "${url}", USER: wordpress }`, {}, ["wordpress", "wordpress"]);
    const env = { URL: "mysql://wordpress:$(DB_PASSWORD)@db/wordpress?pool=wordpresses", USER: "wordpress" };
    expect(services).toMatchObject({ app: { env } });
    expect(inDatabase(services).secrets).toEqual({ generated: { MYSQL_PASSWORD: "db/password" } });
  });

  it.each([
    ["in a mounted file", 'volumes: ["./app.ini:/etc/app.ini"]', { "app.ini": "[db]\npass   hunter22\n" }],
    ["in a file of secrets", "secrets: [pw]", { "pw.txt": "hunter22\n" }],
    ["in a command", "command: -ushop -phunter22", {}],
    ["in a health check", "healthcheck: { test: tool -P hunter22 }", {}],
    ["a login's too", "environment: { ADMIN_PASSWORD: hunter22 }", {}],
    ["that of another server", 'environment: { OLD: "mysql://shop:hunter22@old.example.org/shop" }', {}],
    ["in an untracked file", "env_file: app.env", { "app.env": "URL=mysql://shop:hunter22@db/shop" }],
    ["as part of a word", "environment: { QUEUE: shop_hunter22_jobs }", {}],
  ])("is kept everywhere if it is %s", (_, app, texts) => {
    const { services, secrets } = translated(`${app}, links: [db]`, texts, undefined, true);
    expect(inDatabase(services).secrets).toEqual({ env: { MYSQL_PASSWORD: { secure: "unset" } } });
    expect(secrets).toMatchObject({ "services.db.secrets.env.MYSQL_PASSWORD": "hunter22" });
    expect(secrets).toMatchObject({ "services.worker.secrets.env.DB_PASSWORD": "hunter22" });
  });
});

it("a secret build argument goes into the secrets file", () => {
  const { services, secrets } = translateText(
    'services: { web: { build: { context: ., args: { NPM_TOKEN: "${TOKEN}", MODE: fast } } } }',
    { ".env": "TOKEN=letters" },
  );
  expect(services).toEqual({ web: { image: "web", resources } });
  expect(secrets).toEqual({ "images.builds.web.args.NPM_TOKEN": "letters" });
});

describe("a mounted file", () => {
  const mounted = (path: string, text: string) =>
    translateText(`services: { app: { image: "x/app:1", volumes: ["./${path}:/etc/app/${path}:ro"] } }`, {
      [path]: text,
    });

  it.each([
    [".env", "PLAIN=1\n"],
    ["server.key", "x"],
    ["tls.pem", "-----BEGIN EC PRIVATE KEY-----\nx\n"],
    ["id_ed25519", "x"],
    ["users", "me:$2y$05$abc\n"],
    ["account.json", '{ "private_key": "x" }'],
    [".pgpass", "db:5432:shop:shop:letters\n"],
    ["app.ini", "[mail]\nsmtp_password = letters\n"],
    ["config", "users:\n- user:\n    client-key-data: abc\n"],
    ["init.sql", "CREATE USER shop IDENTIFIED BY 'letters';\n"],
  ])("is a secret: %s", (path, text) => {
    const { services, secrets } = mounted(path, text);
    expect(services).toEqual({
      app: { image: "x/app:1", secrets: { files: { [`/etc/app/${path}`]: { secure: "unset" } } } },
    });
    expect(secrets).toEqual({ [`services.app.secrets.files["/etc/app/${path}"]`]: text });
  });

  it.each([
    ["tls.crt", "-----BEGIN CERTIFICATE-----\nx\n"],
    ["app.ini", "password = ${PASSWORD}\npassword_file = /run/secrets/x\ntoken_ttl = 3600\n"],
    ["app.yml", "labels:\n  - key: http.method\n# password: letters\n"],
    ["init.sh", "CREATE USER shop WITH PASSWORD '${PASSWORD}';\n"],
    ["app.js", "const password = settings.password;\n"],
  ])("is not a secret: %s", (path, text) => {
    expect(mounted(path, text).services).toEqual({
      app: { image: "x/app:1", config: { [`/etc/app/${path}`]: { file: path } } },
    });
  });
});

it("a password that is also a name is not replaced inside a module's path", () => {
  const { services } = translateText(`services:
  web: { image: "x/web:1", environment: { URL: "postgres://airflow:airflow@db/airflow", BACKENDS: "a.basic_auth,airflow.api.session" } }
  db: { image: "postgres:18", environment: { POSTGRES_USER: airflow, POSTGRES_PASSWORD: airflow } }
`);
  expect(services).toHaveProperty("web.env.BACKENDS", "a.basic_auth,airflow.api.session");
  expect(services).toHaveProperty("web.env.URL", expect.stringMatching(/airflow:\$\(\w+\)@db/));
});

it("keeps the password of a server that would reject a generated one, also for its clients", () => {
  const { secrets } = translateText(`services:
  web: { image: "x/web:1", environment: { SEARCH_PASSWORD: "Open-up-1!" } }
  search: { image: "opensearchproject/opensearch:3", environment: { OPENSEARCH_INITIAL_ADMIN_PASSWORD: "Open-up-1!" } }
`);
  expect(Object.values(secrets)).toEqual(["Open-up-1!", "Open-up-1!"]);
});
