import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readStackFile } from "../../src/config/stack-file.ts";
import { readEnvValues } from "../../src/operations/secrets/secret-input.ts";
import { secretsInSections } from "../../src/operations/records/secret-keys.ts";
import { mapOf, parseYaml, valueAt } from "../../src/plan/util/index.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { type Files, imported, type Importing } from "./imported.ts";

const Dockerfile = "FROM node:24\nCOPY . /app\nUSER 1000\nEXPOSE 3000\n";
const of = (services: object, files: Files = {}, options: Importing = {}, more = {}) =>
  imported(
    { Dockerfile, "compose.yaml": JSON.stringify({ services, ...more }), ...files },
    { untracked: {}, ...options },
  );

it.each([
  [{ build: "." }, true],
  [{ build: ".", volumes: ["uploads:/uploads"] }, false],
  [{ build: ".", read_only: true }, false],
  [{ image: "example/web" }, false],
])("%j is told that its files are lost: %s", (web, isTold) => {
  expect(of({ web }).said.includes("the files that it writes are lost")).toBe(isTold);
});

const mounting = { web: { image: "nginx:1.29", volumes: ["./settings.py:/app/settings.py:ro"] } };
const reference = { "/app/settings.py": { file: "settings.py" } };

it.each([
  ["A = env['A']  # the password\n'HOST': 'db'", "config", false],
  ["CREATE USER a PASSWORD 'hunter22'", "config", true],
  ["# such as redis://user:secret@cache.example.com", "secrets.files", true],
])("a tracked file with %j stays the source of %s", (text, key, isNamed) => {
  const { services, secrets, said } = of(mounting, { "settings.py": text });
  expect(valueAt(services, ["web", ...key.split(".")])).toEqual(reference);
  expect([secrets, said.includes("settings.py is committed")]).toEqual([{}, isNamed]);
});

it("a password that only this checkout has in a tracked file stays out of ConfigMaps", () => {
  const untracked = { "settings.py": "CREATE USER a PASSWORD 'hunter22'" };
  expect(of(mounting, { "settings.py": "" }, { untracked }).services["web"]).toMatchObject({
    secrets: { files: reference },
  });
});

it("the env file that the import took sets every secret of another stack", async () => {
  const database = (variable: string) => ({
    image: "postgres:18",
    environment: { POSTGRES_PASSWORD: `\${${variable}}` },
  });
  const web = {
    build: ".",
    environment: { URL: "postgres://a:${FIRST}@first/a", API_KEY: "${KEY}" },
    secrets: ["license"],
  };
  const env = (end: string) =>
    ["FIRST", "SECOND", "KEY", "LICENSE"].map((name) => `${name}=${name}-of-${end}\n`).join("");
  const { sections, secrets } = of(
    { web, first: database("FIRST"), second: database("SECOND") },
    {},
    { untracked: { ".env": env("prod") } },
    { secrets: { license: { environment: "LICENSE" } } },
  );
  const keys = secretsInSections({ "quorum:services": sections["services"] });
  const variables = mapOf(valueAt(sections, ["security", "envFileVariables"])) as Record<string, string>;
  const read = async (text: string) => {
    const file = join(temporaryDirectory(), "staging.env");
    writeFileSync(file, text);
    const values = await readEnvValues({ log: () => undefined }, [file], keys, variables);
    return Object.fromEntries(values.map(({ key, value }) => [key, value]));
  };
  expect(Object.keys(secrets)).toHaveLength(5);
  expect(await read(env("prod"))).toEqual(secrets);
  expect(await read(`API_KEY=its-own\n${env("prod")}`)).toEqual({
    ...secrets,
    "services.web.secrets.env.API_KEY": "its-own",
  });
});

it("init: true, the stack's own domain, and an image of this machine", () => {
  const web = { image: "shop", init: true, environment: { SITE_HOST: "shop.example.com", SITE_PORT: "5678" } };
  const { services, said } = of({ web }, {}, { hostnames: ["shop.example.com"], localImages: new Set(["shop"]) });
  expect(services["web"]).toMatchObject({ pod: { shareProcessNamespace: true } });
  expect(said).toContain("web: only Docker on this machine has its image");
  expect(said).not.toContain("outside the stack");
});

it("an env file may end its lines with carriage returns", () => {
  const { services } = of({ web: { build: ".", env_file: "a.env" } }, { "a.env": "NAME=Corner Shop\rRATE=19.5\r" });
  expect(services["web"]).toMatchObject({ env: { NAME: "Corner Shop", RATE: "19.5" } });
});

it("oversized input is refused by its limit", () => {
  const large = `A=${"a".repeat(600_000)}`;
  const limit = "has 601 kB, but an env file can have at most 500 kB";
  expect(() => of({ web: { build: ".", env_file: "a.env" } }, { "a.env": large })).toThrow(`a.env ${limit}`);
  expect(() => of({ web: { build: "." } }, { ".env": large })).toThrow(`.env ${limit}`);
  expect(() => readStackFile("Pulumi.dev.yaml", "shop", undefined, "a: 1\n".repeat(1_500_000))).toThrow(
    "Pulumi.dev.yaml has 7.2 MiB, but a stack file can have at most 4 MiB",
  );
  const indented = Array.from({ length: 2500 }, (_, depth) => `${" ".repeat(depth)}a:\n`).join("");
  for (const deep of [`a: ${"[".repeat(5000)}${"]".repeat(5000)}`, indented])
    expect(() => parseYaml(deep, "a.yaml")).toThrow("nested hundreds of levels deep");
});
