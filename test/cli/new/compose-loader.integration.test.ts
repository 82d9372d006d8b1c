import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import fc from "fast-check";
import { beforeAll, expect, it } from "vitest";
import { environmentOf } from "../../../src/cli/new/compose/compose-environment.ts";
import { isTypedMap, stringsOf, type TypedMap } from "../../../src/cli/new/compose/compose-file.ts";
import { filledContent, isRequested } from "../../../src/cli/new/compose/content.ts";
import { mountsOf } from "../../../src/cli/new/compose/mounts.ts";
import { wordsOf } from "../../../src/cli/new/compose/words.ts";
import { readPorts } from "../../../src/cli/new/network/ports.ts";
import { openSource } from "../../../src/cli/new/sources.ts";
import { fetchFromCondaForge } from "../../../src/local/toolchain/index.ts";
import { cacheDir, ensureDir } from "../../../src/system/paths.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { projects, type TestProject } from "./generated-projects.ts";

const version = "5.5.1";
const program = join(cacheDir, "tools", `docker-compose-v${version}`, "docker-compose");
let missing: string | undefined;

beforeAll(async () => {
  if (!existsSync(program))
    missing = await fetchFromCondaForge(["docker-compose"], version, ["docker-compose"], ensureDir(dirname(program)));
});

/** What a service is made of, whichever syntax it has. */
function settingsOf(keys: TypedMap, environment: object, directory: string): object {
  const { build } = keys;
  return {
    image: keys["image"],
    environment,
    command: wordsOf(keys["command"]),
    ports: readPorts(keys["ports"], undefined).sort((a, b) => a.number - b.number),
    volumes: mountsOf(keys)
      .map(({ source = "", target, readOnly }) => `${target} ${resolve(directory, source)} ${readOnly}`)
      .sort(),
    context: stringsOf(isTypedMap(build) ? build["context"] : build).map((path) => resolve(directory, path)),
    target: isTypedMap(build) ? build["target"] : undefined,
    tmpfs: [...new Set(stringsOf(keys["tmpfs"]))].sort(),
  };
}

function ofQuorum(directory: string, { shell = {}, profiles = [] }: TestProject): object {
  const source = openSource(directory, directory, shell);
  if (source.kind !== "compose") throw new Error(`${directory} has no Compose file`);
  const context = { files: source.files, report: () => undefined };
  const project = filledContent(source.compose, source.files, { shell, given: {}, profiles, ...context });
  const services = Object.entries(project.content["services"] as Record<string, TypedMap>);
  return Object.fromEntries(
    services.flatMap(([name, keys]) => {
      const { values } = environmentOf({ name, label: name, hosts: [], keys }, project, context);
      return isRequested(keys, project.profiles) ? [[name, settingsOf(keys, values, directory)]] : [];
    }),
  );
}

function ofCompose(directory: string, { shell = {}, profiles = [] }: TestProject): object {
  const args = ["--project-name=test", ...profiles.map((name) => `--profile=${name}`), "config", "--format=json"];
  const output = execFileSync(program, args, { cwd: directory, env: shell, encoding: "utf8", stdio: "pipe" });
  // It escapes dollar signs, so that its output is a Compose file again.
  const { services } = JSON.parse(output, (_, value: unknown) =>
    typeof value === "object" ? value : `${value as string}`.replaceAll("$$", "$"),
  ) as { services: Record<string, TypedMap> };
  return Object.fromEntries(
    Object.entries(services).map(([name, keys]) => {
      const values = Object.entries(keys["environment"] ?? {}).filter(([, value]) => value !== null);
      return [name, settingsOf(keys, Object.fromEntries(values), directory)];
    }),
  );
}

/** Not valid YAML, but Compose reads it. */
const unindented = `services:
  web:
    image: example/web:1
    command: [
    "serve",
  "--all"
  ]
    environment:
      SETTINGS: '{
        "a": "b",
      "c": "d"
      }'
`;

/** For a longer run, set QUORUM_TEST_COMPOSE_PROJECTS. */
const numRuns = Number(process.env["QUORUM_TEST_COMPOSE_PROJECTS"] ?? 25);

it("generated projects have the same services as in docker-compose config", ({ skip }) => {
  skip(missing !== undefined, missing);
  for (const project of [{ files: { "compose.yaml": unindented } }, ...fc.sample(projects, { seed: 1, numRuns })]) {
    const directory = temporaryDirectory();
    for (const [path, text] of Object.entries(project.files)) {
      mkdirSync(dirname(join(directory, path)), { recursive: true });
      writeFileSync(join(directory, path), text);
    }
    expect(ofQuorum(directory, project), JSON.stringify(project, null, 1)).toEqual(ofCompose(directory, project));
  }
});

/** For other projects, set QUORUM_TEST_COMPOSE_DIRECTORY to their parent. */
const parent = process.env["QUORUM_TEST_COMPOSE_DIRECTORY"] ?? join(import.meta.dirname, "compose");

it.for(readdirSync(parent).filter((name) => existsSync(join(parent, name, "compose.yaml"))))(
  "so has the project %s",
  (name, { skip }) => {
    skip(missing !== undefined, missing);
    const directory = join(parent, name);
    // Only quorum finds this file by itself.
    const shell = existsSync(join(directory, "compose.prod.yaml"))
      ? { COMPOSE_FILE: "compose.yaml:compose.prod.yaml" }
      : {};
    expect(ofQuorum(directory, { files: {} })).toEqual(ofCompose(directory, { files: {}, shell }));
  },
);
