import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { parse } from "yaml";
import { loadStack, workspace } from "../../src/engine/stack-file/load-stack.ts";
import { importApp, type ImportRequest } from "../../src/import/import-app.ts";
import { openSource } from "../../src/import/sources/sources.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";

type Files = Readonly<Record<string, string>>;

interface Importing extends Partial<Pick<ImportRequest, "plain" | "ask">> {
  readonly envFile?: string;
  readonly context?: string;
}

const Dockerfile = "FROM scratch\nARG NODE_ENV\nUSER 1000\nCOPY . .\n";

/** Imports an app of which Git tracks only the first files. */
async function imported(
  name: string,
  tracked: Files,
  others: Files,
  { envFile = "", context = "kind-x", plain = [], ask }: Importing = {},
) {
  for (const program of ["kubectl", "docker"]) fakeProgram(program, "exit 1");
  const { root } = temporaryWorkspace({ ...others, Dockerfile, ...tracked });
  rmSync(join(root, ".quorum"), { recursive: true });
  execFileSync("git", ["init", "--quiet"], { cwd: root });
  execFileSync("git", ["add", "Dockerfile", ...Object.keys(tracked)], { cwd: root });
  for (const [path, text] of Object.entries(others)) writeFileSync(join(root, path), text);
  const stack = `${name}-env${process.pid}`;
  const files = [join(workspace.root, `Pulumi.${stack}.yaml`), join(workspace.stateDir, `secrets.${stack}.yaml`)];
  onTestFinished(() => files.forEach((file) => rmSync(file, { force: true })));
  const said: string[] = [];
  const { sections } = await importApp({
    ...{ stack, shell: {}, profiles: [], services: [], stages: [], plain, ask },
    source: openSource(root, { root: workspace.root, stack, envFiles: envFile === "" ? [] : [join(root, envFile)] }),
    cluster: { context, registry: "localhost:5001", hasRegistry: true },
    say: (line) => void said.push(line),
    read: () => Promise.resolve({ facts: new Map(), digests: new Map(), problems: [] }),
  });
  const [text = "", secrets = ""] = files.map((file) => (existsSync(file) ? readFileSync(file, "utf8") : "{}"));
  return { root, sections, text, secrets: parse(secrets) as Files, said: said.join("\n"), config: loadStack(stack) };
}

const compose = (web: object = {}): Files => ({
  "compose.yaml": JSON.stringify({
    services: {
      web: {
        build: { context: ".", args: { NODE_ENV: "${NODE_ENV:-production}" } },
        env_file: ".env",
        environment: { DB: "postgres://shop:${DB_PASSWORD:-example}@db/shop" },
        ports: ["${HTTP}:8000"],
        ...web,
      },
      db: { image: "postgres:${PG}", environment: { POSTGRES_PASSWORD: "${DB_PASSWORD:-example}" } },
    },
  }),
});
const env =
  "DEBUG=true\nTRACE=1\nSECRET_KEY=laptop-key\nNODE_ENV=laptop\nDB_PASSWORD=laptop-db\nHTTP=8081\nPG=18\nDB_HOST=db\n";

it.each<[string, string, Files, string?]>([
  ["production", "prod", compose()],
  ["a remote cluster", "live", compose(), "remote"],
  ["production, where .env is mounted too", "prod", compose({ volumes: ["./.env:/srv/.env"] })],
  ["production, where Git has another .env", "prod", { ...compose(), ".env": "DEBUG=false\n" }],
])("a stack for %s takes the names of .env, but not its values", async (_title, name, tracked, context = "kind-x") => {
  const { text, secrets, said, config } = await imported(name, tracked, { ".env": env }, { context });
  expect(secrets).toEqual({});
  expect(text + said).not.toMatch(/laptop|unset-/);
  expect(said).toMatch(/read only names and plain settings from \S+\/\.env,[^]*up needs values for .*SECRET_KEY/);
  expect(said).toContain("DB_PASSWORD and POSTGRES_PASSWORD are equal");
  const { web, db } = config.services;
  expect(Object.keys(web?.secrets.env ?? {})).toEqual(expect.arrayContaining(["DEBUG", "TRACE", "SECRET_KEY"]));
  expect(web).toMatchObject({ calls: ["db"], env: { DB_HOST: "db" }, expose: { port: 8081 } });
  expect(db).toMatchObject({ image: "postgres:18", secrets: { env: { POSTGRES_PASSWORD: expect.any(String) } } });
  expect(config.images.builds["web"]?.args).toEqual({ NODE_ENV: "production" });
});

it("--env-file gives the values, also for the names of a service's env_file", async () => {
  const others = { ".env": env, "real.env": "SECRET_KEY=real-key\nDEBUG=false\nPG=18\nHTTP=80\n" };
  const { secrets, config } = await imported("prod", compose(), others, { envFile: "real.env" });
  expect(secrets).toEqual({ "services.web.secrets.env.SECRET_KEY": "real-key" });
  expect(config.services["web"]?.env).toMatchObject({ DEBUG: "false" });
});

it.each([
  ["dev", ".env", ""],
  ["prod", ".env", ".env"],
  ["prod", ".env.production", ""],
])("stack %s takes the values of %s with --env-file %j", async (name, file, envFile) => {
  const { secrets } = await imported(name, compose({ env_file: file }), { ".env": env, [file]: env }, { envFile });
  expect(secrets).toMatchObject({ "services.web.secrets.env.SECRET_KEY": "laptop-key" });
});

const settings = `HTTP=8081\nPG=18\nDB_PASSWORD=laptop-db\nTIME_ZONE=Europe/Berlin\nCOMPOSE_PROJECT_NAME=shop\nDB_USER=shop
NODE_ENV=development\nRAILS_ENV=development\nTHEME=autumn\nBANK=laptop-bank\nDSN=me:laptop-db\nCACHE=redis://:laptop@cache\n`;

it("a stack for production gets the settings of .env that are not for development, and those of --plain", async () => {
  const { text, config } = await imported("prod", compose(), { ".env": settings }, { plain: ["THEME", "NODE_ENV"] });
  const { env: plain, secrets } = config.services["web"] ?? {};
  expect(plain).toMatchObject({ TIME_ZONE: "Europe/Berlin", DB_USER: "shop", NODE_ENV: "production", THEME: "autumn" });
  expect(Object.keys(secrets?.env ?? {})).toEqual(["BANK", "CACHE", "DB_PASSWORD", "DSN", "RAILS_ENV"]);
  expect(text).toMatch(/check the values that it gave to THEME\n/);
  expect(text).not.toMatch(/laptop|: development/);
});

it("a terminal asks which variables are plain, and offers none that looks like a secret", async () => {
  const [questions, answers] = [[] as string[], ["", "DSN", "THEME"]];
  const ask = (question: string) => Promise.resolve((questions.push(question), answers.shift() ?? ""));
  const { text, config } = await imported("dev", compose(), { ".env": settings }, { ask });
  expect(questions.slice(1)).toEqual([
    expect.stringContaining("does not have their values: THEME BANK\n"),
    expect.stringContaining("DSN is not among them"),
  ]);
  expect(config.services["web"]?.env).toMatchObject({ THEME: "autumn", NODE_ENV: "development" });
  expect(text).not.toContain("laptop");
});

it.each([
  ["DB_PASSWORD", "DB_PASSWORD, but that is the name of a secret, which must not be committed"],
  ["DSN", "DSN, but its value contains a secret, which must not be committed"],
  ["CACHE", "CACHE, but its value contains a secret, which must not be committed"],
  ["BANK=sesame", "BANK=…, but the app has no variable with that name"],
])("--plain %s is refused", async (name, reason) => {
  await expect(imported("dev", compose(), { ".env": settings }, { plain: [name] })).rejects.toThrow(
    `--plain is ${reason}; remove it, or use some of THEME and BANK`,
  );
});

it.each([
  ["COPY app /app", true],
  ["RUN --mount=type=cache,target=/cache make", true],
  ["COPY . .", false],
  ["COPY .git/HEAD /", false],
  ["RUN --mount=target=. make", false],
])("with %s, that the Git history is kept out of the context is %s", async (line, isExcluded) => {
  const { root } = await imported("dev", { Dockerfile: `FROM scratch\nUSER 1000\n${line}\n`, ".dockerignore": "" }, {});
  expect(readFileSync(join(root, ".dockerignore"), "utf8").split("\n").includes(".git")).toBe(isExcluded);
});

it("untracked env files are kept out of the image, and each later one gets a warning until it is ignored", async () => {
  const tracked = { Dockerfile: `${Dockerfile}COPY build.env /\n`, ".dockerignore": ".env\n", ".env.test": "A=1" };
  const names = [".env", ".env.production", "api/.env", "config/web.env", ".env.example", "build.env"];
  const { root, sections, text } = await imported(
    "dev",
    tracked,
    Object.fromEntries(names.map((name) => [name, "A=1"])),
  );
  expect(readFileSync(join(root, ".dockerignore"), "utf8")).toBe(".env\n.env.production\napi/.env\nconfig/web.env\n");
  expect(text).toContain("copies build.env");
  expect(text).toContain("the build copies .git");

  const warnings = async () => {
    using warn = vi.spyOn(console, "warn").mockReturnValue();
    await runProgram(sections as Sections, { preview: true });
    return warn.mock.calls.join("\n");
  };
  writeFileSync(join(root, ".env.local"), "A=1");
  expect(await warnings()).toContain("add .env.local and build.env at the end of");
  appendFileSync(join(root, ".dockerignore"), ".env.local\n");
  writeFileSync(join(root, "Dockerfile"), "FROM scratch\nCOPY api .env* /srv/\n");
  expect(await warnings()).not.toContain("Git does not track");
});
