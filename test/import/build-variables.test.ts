import { expect, it } from "vitest";
import { withoutLocalEnv } from "../../src/import/stack/local-env.ts";
import { type ComposeSource, openSource } from "../../src/import/sources/sources.ts";
import { translateCompose } from "../../src/import/translate/translate.ts";
import { usableArguments } from "../../src/plan/images/index.ts";
import { unusedArgumentWarnings } from "../../src/program/env-in-context.ts";
import { type Files, imported, type Importing, repository } from "./imported.ts";

const dockerfile = (...lines: string[]) =>
  ["FROM node:24", "COPY . .", ...lines, "RUN npm run build", "USER 1000", "EXPOSE 3000"].join("\n");
function built(files: Files, untracked: Files, options: Importing = {}) {
  const app = imported(files, { stack: "prod", servesOthers: true, untracked, ...options });
  return { ...app, args: app.builds["web"]?.["args"] };
}
const url = "https://api.example.com";

it.each([[[]], [[".env.production"]]])(
  "the public variables of .env.production reach the build, with --env-file %j",
  (envFiles) => {
    const untracked = { ".env.production": `NEXT_PUBLIC_API_URL=${url}\nVITE_THEME=dark\nOTHER=private-value\n` };
    const { args, said } = built({ Dockerfile: dockerfile("ARG NEXT_PUBLIC_API_URL") }, untracked, { envFiles });
    expect(args).toEqual({ NEXT_PUBLIC_API_URL: url, VITE_THEME: "dark" });
    expect(said).toContain("must declare VITE_THEME;");
  },
);

it.each([
  ["NEXT_PUBLIC_STRIPE_SECRET_KEY", "0123456789abcdef"],
  ["VITE_PAYMENTS", "sk_live_0123456789"],
  ["NEXT_PUBLIC_DATABASE", "postgres://shop:hunter22@db.example.com/shop"],
  ["NPM_TOKEN", "0123456789abcdef"],
  ["LICENSE", "0123456789abcdef"],
])("%s does not become an argument, and a comment says so", (name, value) => {
  const app = built(
    { Dockerfile: dockerfile(`ARG ${name}`) },
    { "prod.env": `${name}=${value}` },
    { envFiles: ["prod.env"] },
  );
  expect(app.args).toBeUndefined();
  expect(app.said).toMatch(new RegExp(`its build (needs|does not get) ${name},`));
  expect(JSON.stringify([app.sections, app.said])).not.toContain(value);
});

it.each([[[]], [[".env.production"]]])(
  "a public variable that is built from a secret stays one, with --env-file %j",
  (envFiles) => {
    const untracked = {
      ".env.production": "API_TOKEN=0123456789abcdef\nVITE_API=https://api.example.com/${API_TOKEN}\n",
    };
    const { sections, said } = built({ Dockerfile: dockerfile("ARG VITE_API") }, untracked, { envFiles });
    expect(JSON.stringify(sections)).not.toContain("0123456789abcdef");
    expect(said).toContain("its build needs VITE_API");
  },
);

it("a declared argument gets a plain value of an env file, but not one that Compose writes for the container", () => {
  const web = { build: ".", env_file: "app.env", environment: { NODE_ENV: "production", VITE_TITLE: "Shop" } };
  const compose = JSON.stringify({ services: { web, worker: { build: ".", command: "node worker.js" } } });
  const files = {
    Dockerfile: dockerfile("ARG NODE_ENV THEME VITE_TITLE"),
    "app.env": "THEME=dark",
    "compose.yaml": compose,
  };
  const { builds, said } = built(files, {});
  expect(builds).toEqual({ web: { context: ".", args: { THEME: "dark", VITE_TITLE: "Shop" } } });
  expect(said).not.toMatch(/its build|must declare/);
});

it.each([
  ["prod", ".env.local", undefined],
  ["staging", ".env.production", undefined],
  ["staging", ".env.staging", url],
  ["dev", ".env.local", url],
])("stack %s takes from %s the value %s", (stack, file, value) => {
  const options = { stack, servesOthers: stack !== "dev" };
  const { args, said } = built({ Dockerfile: dockerfile("ARG VITE_API") }, { [file]: `VITE_API=${url}` }, options);
  expect(args).toEqual(value && { VITE_API: value });
  expect(said.includes("its build needs VITE_API")).toBe(value === undefined);
});

it("production gets no public value of development through Compose", () => {
  const compose = "services: { web: { build: ., env_file: .env } }";
  const root = repository(
    { Dockerfile: dockerfile("ARG VITE_API"), "compose.yaml": compose },
    { ".env": "VITE_API=http://localhost:9" },
  );
  const input = { stack: "prod", servesOthers: true };
  const { source } = withoutLocalEnv(openSource(root, { root }) as ComposeSource, input, root);
  const { sections, todos } = translateCompose(source, input);
  expect(JSON.stringify(sections)).not.toMatch(/localhost|unset-|args/);
  expect(JSON.stringify(todos)).toContain("its build needs VITE_API");
});

it("a committed file that the build copies needs no argument, and PUBLIC_ means nothing to other frameworks", () => {
  const files = { Dockerfile: dockerfile(), ".env.production": `VITE_API=${url}` };
  const { args, said } = built(files, { "prod.env": "PUBLIC_KEY=abc" }, { envFiles: ["prod.env"] });
  expect([args, /its build|must declare/.test(said)]).toEqual([undefined, false]);
});

it.each([
  ["FROM a\nARG A B=1 \\\n C\nRUN b", ["A", "B", "C"]],
  ["ARG A\nFROM a\nRUN b", []],
  ["FROM a\nRUN b\nARG A\n# RUN c", []],
  ["FROM a AS base\nARG A\nFROM base\nRUN b", ["A"]],
  ["FROM a AS first\r\nARG A\r\nFROM a\r\nRUN b", []],
])("%j can read the arguments %j", (text, names) => {
  expect(usableArguments(text)).toEqual(names);
});

it("SvelteKit's PUBLIC_ variables reach the build", () => {
  const files = {
    Dockerfile: dockerfile("ARG PUBLIC_API"),
    "package.json": '{ "devDependencies": { "@sveltejs/kit": "2" } }',
  };
  expect(built(files, { ".env.production": `PUBLIC_API=${url}` }).args).toEqual({ PUBLIC_API: url });
});

it("up warns until the Dockerfile has the line that it names", () => {
  const builds = { web: { context: ".", args: { VITE_API: url, OTHER: "a" } } };
  const [warning = "", ...others] = unusedArgumentWarnings(builds, repository({ Dockerfile: dockerfile() }));
  const line = warning.replace(/.*add the line /, "");
  expect([line, others]).toEqual(["ARG VITE_API", []]);
  expect(unusedArgumentWarnings(builds, repository({ Dockerfile: dockerfile(line) }))).toEqual([]);
});

it.each([
  ["", { HOSTNAME: "0.0.0.0" }],
  ["ENV HOSTNAME=::", undefined],
])("standalone Next.js with %j gets the variables %j", (line, env) => {
  const Dockerfile = dockerfile("FROM node:24", "COPY --from=0 /app/.next/standalone ./", line);
  expect(built({ Dockerfile }, {}).services["web"]?.["env"]).toEqual(env);
});
