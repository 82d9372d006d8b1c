// Where a value goes depends on whether Git has it.
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { type Files, imported, type Importing, repository } from "./imported.ts";

const unset = { secure: "unset" };

function converted(web: object, files: Files, untracked: Files, options: Importing = {}) {
  const services = { web: { image: "example/web:1", ...web }, db: { image: "redis:8" } };
  const app = imported({ "compose.yaml": JSON.stringify({ services }), ...files }, { untracked, ...options });
  return { ...app, web: app.services["web"] ?? {}, written: JSON.stringify([app.sections, app.todos, app.created]) };
}

it("a tracked env file's values are in the stack file, and an untracked one's are not", () => {
  const { web, secrets } = converted(
    { env_file: ["a.env", "b.env"] },
    { "a.env": "MODE=fast" },
    { "b.env": "SITE=north" },
  );
  expect(web).toMatchObject({ env: { MODE: "fast" }, secrets: { env: { SITE: unset } } });
  expect(secrets).toEqual({ "services.web.secrets.env.SITE": "north" });
});

it("booleans, small numbers and names of services stay readable, unless their name hides them", () => {
  const lines = [
    "DEBUG=false",
    "WORKERS=8",
    "VERSION=1.2.3",
    "HOST=db",
    "CACHE=db:6379",
    "EMPTY=",
    "DB_PASS=1234",
    "ACCOUNT=123456",
  ];
  const { web, secrets } = converted({ env_file: ".env" }, {}, { ".env": lines.join("\n") });
  expect(web["env"]).toEqual({
    DEBUG: "false",
    WORKERS: "8",
    VERSION: "1.2.3",
    HOST: "db",
    CACHE: "db:6379",
    EMPTY: "",
  });
  expect(Object.values(secrets)).toEqual(["1234", "123456"]);
});

it.each([
  ["NODE_ENV", "development", "development-k7Qx"],
  ["LOG_LEVEL", "debug", "sesame"],
  ["TIME_ZONE", "America/New_York", "America/k7Qx"],
  ["LANGUAGE_CODE", "en-us", "sesame"],
  ["POSTGRES_USER", "web_db_user", "AKIASESAME"],
  ["POSTGRES_DB", "postgres", "web-k7Qx"],
])("%s stays readable with the value %s, but not with %s, nor does a secret with that value", (name, known, other) => {
  const lines = [`${name}=${known}`, `OTHER_${name}=${other}`, `${name}_PASSWORD=${known}`];
  const { web, secrets } = converted({ env_file: ".env" }, {}, { ".env": lines.join("\n") });
  expect([web["env"], Object.values(secrets)]).toEqual([{ [name]: known }, [other, known]]);
});

it("the variables of Compose itself stay readable, but no others with their prefix", () => {
  const { web } = converted({ env_file: ".env" }, {}, { ".env": "COMPOSE_PROFILES=web,jobs\nCOMPOSE_BANK=sesame" });
  expect(web).toMatchObject({ env: { COMPOSE_PROFILES: "web,jobs" }, secrets: { env: { COMPOSE_BANK: unset } } });
});

it.each<[string, string[], unknown]>([
  ["autumn", [], "autumn"],
  ["winter", ["THEME"], "winter"],
  ["winter", [], unset],
])("a build argument with the untracked value %s and --plain %j is plain, or gets a comment", (value, plain, arg) => {
  const build = { context: ".", args: { THEME: "${THEME:-autumn}" } };
  const { builds, said } = converted(
    { build },
    { Dockerfile: "FROM scratch" },
    { ".env": `THEME=${value}` },
    { plain },
  );
  expect(builds["web"]?.["args"]).toEqual({ THEME: arg });
  expect(said.includes("web: the build argument THEME may be a secret")).toBe(arg === unset);
});

it("of a tracked env file, only the values that were changed since are hidden", () => {
  const { web } = converted(
    { env_file: ".env" },
    { ".env": "MODE=fast\nBANK=fill-in" },
    { ".env": "MODE=fast\nBANK=real" },
  );
  expect(web).toMatchObject({ env: { MODE: "fast" }, secrets: { env: { BANK: unset } } });
});

it("a tracked value that is made of the shell's is hidden", () => {
  const files = { ".env": "URL=https://example.org/${CODE}\nCODE2" };
  const { written, secrets } = converted(
    { env_file: ".env" },
    files,
    {},
    { shell: { CODE: "sesame", CODE2: "barley" } },
  );
  expect(written).not.toMatch(/sesame|barley/);
  expect(Object.values(secrets)).toEqual(["https://example.org/sesame", "barley"]);
});

it("values, commands and checks refer to the part that is hidden", () => {
  const keys = {
    environment: { HEADER: "Bearer ${CODE}" },
    command: "serve --code=${CODE} ${FLAGS}",
    healthcheck: { test: "curl -f 'http://localhost/up?c=${CODE}'" },
  };
  const { web, secrets } = converted(keys, {}, { ".env": "CODE=sesame\nFLAGS=--north --south" });
  expect(web).toMatchObject({
    env: { HEADER: "Bearer $(CODE)" },
    args: ["serve", "--code=$(CODE)", "$(FLAGS)", "$(FLAGS_2)"],
    probes: { command: ["sh", "-c", `curl -f 'http://localhost/up?c='"$CODE"''`] },
  });
  expect(Object.values(secrets).sort()).toEqual(["--north", "--south", "sesame"]);
});

it.each([["{ CODE: sesame, DEBUG: true }"], ["[CODE=sesame, DEBUG=true]"]])(
  "an untracked override file's %s is hidden",
  (environment) => {
    const override = `services: { web: { environment: ${environment}, command: [serve, barley], ports: ["80:80"] } }`;
    const { web, written } = converted({ environment: { MODE: "fast" } }, {}, { "compose.override.yaml": override });
    expect(web).toMatchObject({
      env: { MODE: "fast", DEBUG: "true" },
      secrets: { env: { CODE: unset } },
      expose: { port: 80 },
    });
    expect(written).not.toMatch(/sesame|barley/);
  },
);

it("of a Compose file with changes that are not in Git, only these are hidden", () => {
  const root = repository(
    { "compose.yaml": "services:\n  web:\n    image: x/web:1\n    environment:\n      MODE: fast\n" },
    {},
  );
  appendFileSync(join(root, "compose.yaml"), "      CODE: sesame\n");
  expect(imported(root).services["web"]).toMatchObject({ env: { MODE: "fast" }, secrets: { env: { CODE: unset } } });
});

it("an included file's own .env counts as that of the project does", () => {
  const files = {
    "compose.yaml": "include: [part/compose.yaml]",
    "part/compose.yaml": 'services: { web: { image: "x/web:1", environment: [CODE, "B=-${CODE}"] } }',
  };
  const { sections, secrets } = imported(files, { untracked: { "part/.env": "CODE=sesame" } });
  expect(sections).toMatchObject({ services: { web: { env: { B: "-$(CODE)" } } } });
  expect(secrets).toEqual({ "services.web.secrets.env.CODE": "sesame" });
});

it("a mounted file that Git does not track is a secret file, and a tracked one is config", () => {
  const volumes = ["./a.conf:/etc/a.conf", "./local.conf:/etc/local.conf"];
  const { web } = converted({ volumes }, { "a.conf": "a" }, { "local.conf": "north" });
  expect(web).toMatchObject({
    config: { "/etc/a.conf": { file: "a.conf" } },
    secrets: { files: { "/etc/local.conf": unset } },
  });
});

it.each([
  [{ "files/a.json": "{}" }, {}, "config"],
  [{ "files/a.json": "{}" }, { "files/b.json": "{}" }, "volumes"],
  [{ "files/.gitkeep": "" }, { "files/b.json": "{}" }, "volumes"],
])("a writable directory with the tracked files %j and the others %j becomes %s", (files, untracked, key) => {
  const { web } = converted({ volumes: ["./files:/files"] }, files, untracked);
  expect(Object.keys(web).filter((name) => ["config", "volumes"].includes(name))).toEqual([key]);
});

it.each([
  [{ "store/main.js": "" }, {}, undefined],
  [{ "store/.gitkeep": "" }, { "store/shop.db": "rows" }, { store: { mountPath: "/srv/store", storageGiB: 10 } }],
])(
  "among the image's code, a directory with %j in Git and %j outside has the volumes %j",
  (files, untracked, volumes) => {
    const Dockerfile = "FROM scratch\nWORKDIR /srv\nCOPY . .";
    const { web } = converted({ build: ".", volumes: ["./store:/srv/store"] }, { Dockerfile, ...files }, untracked);
    expect(web["volumes"]).toEqual(volumes);
  },
);

it("an image or a path that needs an untracked value gets the variable's name, and a comment", () => {
  const keys = { image: "${REGISTRY}/web:${TAG}", working_dir: "/srv/${SITE}" };
  const { web, said, written } = converted(
    keys,
    {},
    { ".env": "REGISTRY=registry.example.org/sesame\nTAG=1.4\nSITE=barley" },
  );
  expect(web).toMatchObject({ image: "${REGISTRY}/web:1.4", container: { workingDir: "/srv/${SITE}" } });
  expect(said).toContain("web: replace ${REGISTRY}, ${SITE} with its value");
  expect(written).not.toMatch(/sesame|barley/);
});

it("a variable that the app requires becomes a secret without a value", () => {
  const { web, secrets, said } = converted({ environment: { BANK: "${BANK:?is required}" } }, {}, {});
  expect([web["secrets"], secrets]).toEqual([{ env: { BANK: unset } }, {}]);
  expect(said).toContain("web: the app requires BANK");
});

it("a database's password that Git does not have is kept, and a committed one is generated", () => {
  const services = {
    web: { image: "example/web:1", environment: { URL: "postgres://shop:${PASS}@db/shop" } },
    db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: "${PASS}" } },
  };
  const [compose, env] = [{ "compose.yaml": JSON.stringify({ services }) }, { ".env": "PASS=sesame" }];
  expect(imported(compose, { untracked: env })).toMatchObject({
    services: { web: { env: { URL: "postgres://shop:$(PASS)@db/shop" } } },
    secrets: { "services.web.secrets.env.PASS": "sesame", "services.db.secrets.env.POSTGRES_PASSWORD": "sesame" },
  });
  const committed = imported({ ...compose, ...env }, { untracked: {} });
  expect(committed.services).toMatchObject({ web: { env: { URL: "postgres://shop:$(DB_PASSWORD)@db/shop" } } });
  expect(committed.secrets).toEqual({});
});

it("a generated password gets into an untracked address that refers to its variable", () => {
  const services = {
    web: { image: "example/web:1", env_file: ".env" },
    db: { image: "postgres:18", env_file: ".env" },
  };
  const untracked = { ".env": "POSTGRES_PASSWORD=\nURL=postgres://shop:${POSTGRES_PASSWORD}@db/shop" };
  const app = imported({ "compose.yaml": JSON.stringify({ services }) }, { untracked });
  expect(app.services["web"]).toMatchObject({ env: { URL: "$(URL_2)$(POSTGRES_PASSWORD)$(URL_3)" } });
  expect(app.secrets).toMatchObject({
    "services.web.secrets.env.URL_2": "postgres://shop:",
    "services.web.secrets.env.URL_3": "@db/shop",
  });
});
