import { join } from "node:path";
import { expect, it } from "vitest";
import { choose } from "../../src/import/sources/choices.ts";
import { type ComposeSource, openSource } from "../../src/import/sources/sources.ts";
import { failureOf } from "../support/failure.ts";
import { type Files, imported, repository } from "./imported.ts";

const Dockerfile =
  "FROM scratch AS base\nWORKDIR /srv\nFROM base AS dev\nUSER 5\nFROM base AS prod\nCOPY . .\nUSER 6\n";
const web = { build: { context: ".", target: "dev" }, volumes: [".:/srv"], depends_on: ["mail"] };
const services = {
  web,
  worker: web,
  mail: { image: "example/mail:1" },
  tools: { image: "example/tools:1", profiles: ["tools"] },
};
const laptop = { Dockerfile, "compose.yaml": JSON.stringify({ services }) };

async function chosen(files: Files, requested: object, answers?: string[]) {
  const root = repository(files);
  const questions: string[] = [];
  const ask = (question: string) => Promise.resolve((questions.push(question), answers?.shift() ?? ""));
  const source = openSource(root, { root }) as ComposeSource;
  return {
    ...(await choose(source, { shell: {}, profiles: [], services: [], stages: [], ...requested }, answers && ask)),
    questions,
  };
}

it("a script gets what Compose would run, and a comment on the stage", async () => {
  expect(await chosen(laptop, {})).toEqual({ services: ["web", "worker", "mail"], stages: {}, questions: [] });
  expect(imported(laptop).said).toContain("web: it is built from the stage dev;");
});

it("a terminal asks for the services and the stage, and again after an unknown name", async () => {
  expect(await chosen(laptop, {}, ["wep", "web, worker", "live", "prod"])).toEqual({
    services: ["web", "worker"],
    stages: { web: "prod", worker: "prod" },
    questions: [
      "Services to deploy (also possible: tools) [web worker mail]: ",
      expect.stringContaining("There is no service wep."),
      "Build stage of web and worker (base dev prod) [dev]: ",
      expect.stringContaining("There is no stage live."),
    ],
  });
});

it("nothing is asked of one service whose stages lead to one result, or of what options have chosen", async () => {
  const compiled = { Dockerfile: "FROM gcc AS make\nFROM scratch\nCOPY --from=make /out /" };
  expect((await chosen(compiled, {}, [])).questions).toEqual([]);
  expect(await chosen(laptop, { services: ["web", "tools"], stages: ["web=prod"] }, [])).toEqual({
    services: ["web", "tools"],
    stages: { web: "prod" },
    questions: [],
  });
});

it("the choice decides the image, and a dependency that is left out gets a comment", () => {
  const app = imported(laptop, { services: ["web"], stages: { web: "prod" } });
  expect([Object.keys(app.services), app.services["web"]?.["user"]]).toEqual([["web"], "6"]);
  expect(app.builds).toEqual({ web: { context: ".", target: "prod" } });
  expect(app.said).toContain("web: it depends on mail, which is not deployed");
  expect(app.said).not.toContain("built from the stage");
});

it.each([
  [
    { services: ["wep"] },
    "--service is wep, but compose.yaml has no such service; use some of web, worker, mail and tools",
  ],
  [{ stages: ["live"] }, "--build-stage is live, but no such stage is built; use one of web=base, web=dev, web=prod"],
  [{ stages: ["mail=prod"] }, "--build-stage is mail=prod, but no such stage is built"],
])("%j is rejected with what is allowed", async (requested, message) => {
  expect(await failureOf(() => chosen(laptop, requested))).toContain(message);
});

const mode = (value: string) => `services: { web: { image: "x/web:1", environment: { MODE: ${value} } } }`;
const variants = Object.fromEntries(
  ["override", "dev", "staging", "production"].map((name) => [`compose.${name}.yaml`, mode(name)]),
);

it.each([
  ["dev", "dev"],
  ["staging", "staging"],
  ["prod", "production"],
  ["prod-eu", "override"],
  ["test", "override"],
])("the stack %s gets the file compose.%s.yaml", (stack, name) => {
  const { services: all, note } = imported({ "compose.yaml": mode("plain"), ...variants }, { stack });
  expect(all["web"]?.["env"]).toEqual({ MODE: name });
  expect(note).toMatch(`read compose.yaml and compose.${name}.yaml`);
});

it.each([
  [{ "ops/Dockerfile": Dockerfile }, "read ops/Dockerfile, with the build context"],
  [{ "ops/Dockerfile": Dockerfile, "ops/compose.yaml": mode("plain") }, "read ops/compose.yaml"],
])("the single source of %j is read and named", (files, note) => expect(imported(files).note).toContain(note));

it.each([
  [["compose.prod.yaml"]],
  [["compose.local.yml", "compose.prod.yml"]],
  [["Dockerfile.dev", "Dockerfile.prod"]],
  [["deploy/compose.yaml", "api/Dockerfile"]],
])("%j are listed as candidates", (paths) => {
  const root = repository(Object.fromEntries(paths.map((path) => [path, ""])));
  expect(() => imported(root)).toThrow(
    `name one or several of these: ${paths.map((path) => join(root, path)).join(", ")}`,
  );
});
