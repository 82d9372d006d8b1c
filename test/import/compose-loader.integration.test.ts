import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { environmentOf } from "../../src/import/compose/compose-environment.ts";
import { isTypedMap, stringsOf, type TypedMap } from "../../src/import/compose/compose-file.ts";
import { filledContent } from "../../src/import/compose/content.ts";
import { mountsOf } from "../../src/import/compose/mounts.ts";
import { readPorts } from "../../src/import/compose/ports.ts";
import { wordsOf } from "../../src/import/compose/words.ts";
import { openSource } from "../../src/import/sources/sources.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { composeConfig, installCompose } from "./docker-compose.ts";
import { projects, type TestProject } from "./generated-projects.ts";
import * as fc from "fast-check";

let missing: string | undefined;

beforeAll(async () => void (missing = await installCompose()));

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
  const source = openSource(directory, { root: directory, shell });
  if (source.kind !== "compose") throw new Error(`${directory} has no Compose file`);
  const context = { files: source.files, report: () => undefined };
  const project = filledContent(source.compose, source.files, { shell, profiles });
  const services = Object.entries(project.content["services"] as Record<string, TypedMap>);
  return Object.fromEntries(
    services.flatMap(([name, keys]) => {
      const { values } = environmentOf({ name, keys }, project, context);
      return project.enabled.includes(name) ? [[name, settingsOf(keys, values, directory)]] : [];
    }),
  );
}

function ofCompose(directory: string, project: TestProject): object {
  const services = composeConfig(directory, project);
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

it("generated projects have the same services as in docker-compose config", async ({ skip }) => {
  skip(missing !== undefined, missing);
  for (const project of [
    { files: { "compose.yaml": unindented } },
    ...(await fc.sample(projects, { seed: 1, numRuns })),
  ]) {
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
    expect(ofQuorum(directory, { files: {} })).toEqual(ofCompose(directory, { files: {} }));
  },
);
