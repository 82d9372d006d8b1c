import { expect, it } from "vitest";
import { imageFacts } from "../../src/import/images/image-facts.ts";
import { valueAt } from "../../src/plan/util/index.ts";
import { type Files, imported } from "./imported.ts";

function converted(services: object, files: Readonly<Record<string, string>>, untracked?: Files) {
  const app = imported({ "compose.yaml": JSON.stringify({ services }), ...files }, { ...(untracked && { untracked }) });
  const at = (path: string) => valueAt(app.sections, path.split("."));
  return { ...app, at };
}

const binary = "\0";
const node = { image: "node:24", working_dir: "/srv", volumes: ["./api:/srv"], ports: ["80:80"] };
const generated = "FROM node:24\n# The build's append in the stack file copies the code.\n";
const code = { "api/src/main.js": "", "api/icon.ico": binary };

it("builds mounted code that does not fit into config into the published image", () => {
  const { at, created, said } = converted({ web: node, worker: { ...node, ports: [] } }, code);
  expect(created).toEqual({ "web.Dockerfile": generated, "web.Dockerfile.dockerignore": "" });
  expect(at("images.builds")).toEqual({
    web: { context: "api", dockerfile: "web.Dockerfile", append: ["COPY . /srv"] },
  });
  expect([at("services.web.image"), at("services.worker.image")]).toEqual(["web", "web"]);
  expect(at("services.web.volumes")).toBeUndefined();
  expect(said).not.toMatch(/starts empty|does not exist/);
});

it("gives a web server the files of a project, but neither its .env nor its connections", () => {
  const files = { "public/index.php": "", ".env": "DB_HOST=localhost\n" };
  const web = { image: "nginx:1.29", volumes: [".:/var/www"], ports: ["80:80"] };
  const api = { image: "example/api", ports: ["81:81"] };
  const { at } = converted({ web, api }, files);
  expect(at("images.builds.web.append")).toEqual(["COPY --chown=101:101 . /var/www"]);
  for (const key of ["secrets", "config", "env", "calls", "outbound"])
    expect(at(`services.web.${key}`)).toBeUndefined();
});

it.each([
  ["is only saved", { web: { image: "alpine:3", volumes: [".:/backup:ro"] } }, code],
  ["is no code", { web: { ...node, volumes: ["./api:/etc/keys:ro"] } }, { "api/store.p12": binary }],
  ["has data", { web: { image: "example/home", volumes: ["./api:/config"] } }, code],
  ["is below a volume", { web: { image: "wordpress:6", volumes: ["./api:/var/www/html/themes/own:ro"] } }, code],
  [
    "is filled by another service",
    {
      web: { image: "nginx:1.29", volumes: ["./api:/usr/share/nginx/html:ro"] },
      writer: { image: "example/writer", volumes: ["./api:/out"] },
    },
    code,
  ],
])("builds nothing for a directory that %s", (_, services, files) => {
  const { at, created } = converted(services, files);
  expect([at("images"), created]).toEqual([undefined, {}]);
});

it("uses the Dockerfile of an earlier stack again, and replaces no other", () => {
  const own = converted(
    { web: node },
    { ...code, "web.Dockerfile": `${generated}RUN true\n`.replaceAll("\n", "\r\n") },
  );
  expect([own.created, own.at("images.builds.web.dockerfile")]).toEqual([{}, "web.Dockerfile"]);
  const other = converted(
    { web: node },
    { ...code, "web.Dockerfile": "FROM node:24\nUSER node\n", "api/.dockerignore": "logs\n" },
  );
  expect(other.created).toEqual({ "web.2.Dockerfile": generated, "web.2.Dockerfile.dockerignore": "logs\n" });
});

it("writes dockerfile_inline to a file, without the secrets of variables", () => {
  const build = { context: "api", dockerfile_inline: "FROM node:${TAG}\nRUN login ${NPM_TOKEN}\nEXPOSE 4000" };
  const { at, created, said } = converted({ web: { build } }, { ...code, ".env": "TAG=24\nNPM_TOKEN=sesame\n" });
  expect(created).toEqual({ "web.Dockerfile": "FROM node:24\nRUN login ${NPM_TOKEN}\nEXPOSE 4000\n" });
  expect([at("images.builds.web"), at("services.web.port")]).toEqual([
    { context: "api", dockerfile: "web.Dockerfile" },
    4000,
  ]);
  expect(said).toContain("replace ${NPM_TOKEN} with its value");
});

const Dockerfile = "FROM node:24\nRUN true\nWORKDIR /srv\nCOPY main.js .\n";
const prices = { Dockerfile, "main.js": "", "prices/all.csv": "1" };
const filled = (app: ReturnType<typeof converted>) =>
  (app.at("services.web.pod.initContainers") as { command: string[] }[] | undefined)?.[0]?.command.slice(4);

it("keeps the data of databases out of mounted code, but not what another image may only read", () => {
  const services = {
    web: { build: ".", volumes: [".:/srv"] },
    db: { build: "db", volumes: ["./mysql:/var/lib/mysql"] },
    tool: { image: "alpine:3", volumes: ["./prices:/data", "./keys:/keys", "./later:/later"] },
  };
  const files = { ...prices, "db/Dockerfile": "FROM mysql:9", ".env": "", "keys/tls.key": "" };
  expect(converted(services, files).private).toEqual([".env", "./mysql", "./keys", "./later"]);
});

it.each([
  [["/srv/tasks"], undefined],
  [[".:/srv", "/srv/tasks"], undefined],
  [["/data"], ["/data"]],
  [["/srv/node_modules", "/srv/.next", "/srv/dist"], undefined],
  [["/srv"], undefined],
])("of the anonymous volumes in %j, %j keep data", (volumes, expected) => {
  const files = { ...prices, Dockerfile: `${Dockerfile}COPY . .`, "tasks/all.txt": "" };
  expect(filled(converted({ web: { build: ".", volumes } }, files))).toEqual(expected);
});

it("replicas get no anonymous volume", () => {
  const { at, said } = converted(
    { web: { build: ".", scale: "2", volumes: ["/data"] } },
    { ...prices, Dockerfile: `${Dockerfile}COPY . .` },
  );
  expect(at("services.web.volumes")).toBeUndefined();
  expect(said).toContain("what the app writes to /data is lost");
});

it.each([
  ["RUN /bin/sh -c apk add curl # buildkit", true],
  ["RUN |1 VERSION=1 /bin/bash -eux -c make # buildkit", true],
  ["/bin/sh -c apt-get update", true],
  ["/bin/sh -c #(nop) COPY file:0123 in /", false],
  ['CMD ["/bin/sh -c serve"]', false],
  ["bazel build //base", false],
])("knows from %s whether a base image has a shell", (step, expected) => {
  expect(imageFacts({ config: {}, history: [{ created_by: step }] }).hasShell).toBe(expected);
});
