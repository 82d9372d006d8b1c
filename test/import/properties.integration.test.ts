// The three properties of the importer, on generated projects.
import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { beforeAll, expect, it } from "vitest";
import { stringsOf, type TypedMap } from "../../src/import/compose/compose-file.ts";
import { imageFacts } from "../../src/import/images/image-facts.ts";
import { stackText } from "../../src/import/stack/stack-file-text.ts";
import { mapOf, mapValues, valueAt } from "../../src/plan/util/index.ts";
import { composeConfig, installCompose } from "./docker-compose.ts";
import { apps, documentsAndSources, type TestApp } from "./generated-apps.ts";
import { imported, repository, writeFiles } from "./imported.ts";

/** For a longer run, set QUORUM_TEST_COMPOSE_PROJECTS. */
const numRuns = Number(process.env["QUORUM_TEST_COMPOSE_PROJECTS"] ?? 20);
const published = ["example/app:1", "example/app:hidden", "example/reports-mysql:1"];
const images = new Map(published.map((name) => [name, imageFacts({ config: { User: "55:55" }, history: [] })]));
let missing: string | undefined;

beforeAll(async () => void (missing = await installCompose()));

function converted({ tracked, untracked, shell }: TestApp) {
  const root = repository(tracked, untracked);
  return { root, app: imported(root, { shell, images }) };
}

it("documents and source files do not change the stack", async () => {
  await fc.assert(
    fc.property(apps, documentsAndSources, fc.boolean(), (project, more, isTracked) => {
      const { root, app } = converted(project);
      writeFiles(root, more);
      if (isTracked) execFileSync("git", ["add", "--force", ...Object.keys(more)], { cwd: root });
      const { sections, secrets, created } = imported(root, { shell: project.shell, images });
      expect({ sections, secrets, created }).toEqual({
        sections: app.sections,
        secrets: app.secrets,
        created: app.created,
      });
    }),
    { numRuns },
  );
});

it("no value that Git does not have is in a file to commit", async () => {
  await fc.assert(
    fc.property(apps, (project) => {
      const { sections, todos, created, secrets } = converted(project).app;
      expect([stackText([], sections, todos), ...Object.values(created)].join("\n")).not.toMatch(/hidden|[\0-\x08]/);
      expect(Object.values(secrets).join()).not.toMatch(/[\0-\x08]/);
    }),
    { numRuns: numRuns * 3 },
  );
});

it("services, values, commands, users and health checks are those of docker compose config and the image", async ({
  skip,
}) => {
  skip(missing !== undefined, missing);
  await fc.assert(
    fc.property(apps, (project) => {
      const { root, app } = converted(project);
      const expected = composeConfig(root, project);
      expect(Object.keys(app.services).sort()).toEqual(Object.keys(expected).sort());
      for (const [name, keys] of Object.entries(expected).filter(([name]) => name !== "db")) {
        const service = app.services[name] ?? {};
        const { env, hidden, expand } = containerOf(name, service, app.secrets);
        const values = Object.fromEntries(
          Object.entries(mapOf(keys["environment"])).filter(([, value]) => value !== null),
        );
        expect(env).toMatchObject(values);
        expect(Object.keys(env).filter((key) => !(key in values || key in hidden))).toEqual([]);
        expect(((service["args"] ?? []) as string[]).map(expand)).toEqual(stringsOf(keys["command"]));
        const dockerfile =
          valueAt(keys, ["build", "dockerfile"]) === "Dockerfile" ? (project.tracked["Dockerfile"] ?? "") : "";
        expect(service["user"]).toBe(keys["user"] ?? (dockerfile.includes("USER 7") ? "7" : "55"));
        expect(checkOf(service, env)).toEqual(expectedCheck(keys, dockerfile, service));
      }
    }),
    { numRuns },
  );
});

/** The variables that a container gets, with references expanded as the kubelet does. */
function containerOf(name: string, service: Record<string, unknown>, secrets: Readonly<Record<string, string>>) {
  const hidden = mapValues(
    mapOf(valueAt(service, ["secrets", "env"])),
    (_, key) => secrets[`services.${name}.secrets.env.${key}`] ?? "",
  );
  const expand = (text: string) =>
    text.replace(/\$\$|\$\((\w+)\)/g, (all, key?: string) => (key === undefined ? "$" : (hidden[key] ?? all)));
  return { hidden, expand, env: { ...hidden, ...mapValues(mapOf(service["env"]), (text) => expand(String(text))) } };
}

/** What a probe asks for: the arguments that its program gets, or a URL. */
function checkOf({ probes, port }: Record<string, unknown>, env: Record<string, string>): unknown {
  if (probes === undefined || probes === false) return undefined;
  const {
    command,
    path = probes,
    port: other = port,
  } = mapOf(probes) as { command?: string[]; path?: string; port?: number };
  if (command === undefined) return ["curl", "-f", `http://localhost:${String(other)}${path as string}`];
  return command[0] === "sh" ? argumentsOf(command[2] ?? "", env) : command;
}

function argumentsOf(script: string, env: Record<string, string>): string[] {
  const programs = ["check", "curl"].map((name) => `${name}() { printf '%s\\n' ${name} "$@"; }`).join("\n");
  return execFileSync("/bin/sh", ["-c", `${programs}\n${script}`], { env, encoding: "utf8" })
    .trimEnd()
    .split("\n");
}

function expectedCheck(keys: TypedMap, dockerfile: string, service: Record<string, unknown>): unknown {
  const [kind, ...words] = stringsOf(valueAt(keys, ["healthcheck", "test"]) as string[] | undefined);
  if (kind !== undefined) return kind === "CMD" ? words : argumentsOf(words.join(" "), {});
  // The image's check is for its own server, which another command without a stated port may not run.
  const runsServer =
    stringsOf(keys["command"]).length === 0 || (service["port"] !== undefined && service["probes"] !== false);
  return dockerfile.includes("HEALTHCHECK") && runsServer ? ["/check"] : undefined;
}
