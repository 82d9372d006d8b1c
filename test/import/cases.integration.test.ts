import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, it, vi } from "vitest";
import { parse, stringify } from "yaml";
import { newStack } from "../../src/cli/commands/new.ts";
import { render } from "../../src/cli/commands/render.ts";
import { workspace } from "../../src/engine/stack-file/load-stack.ts";
import { readImages } from "../../src/import/images/read-images.ts";
import { Repository } from "../../src/oci/repository.ts";
import { items } from "../support/fake-api/requests.ts";
import { serveApi } from "../support/fake-api/server.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { FakeRegistry } from "../support/fake-registry.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { lostOf, objectsIn, type Rendered } from "./lost.ts";
import { likePublic, publicImages, putImage, type TestImage } from "./public-images.ts";

interface Case {
  readonly compose: object;
  readonly files?: Readonly<Record<string, string>>;
  readonly images?: Readonly<Record<string, TestImage>>;
  readonly stack?: Readonly<Record<string, unknown>>;
  readonly says?: string;
  readonly secrets?: Readonly<Record<string, string>>;
  readonly render?: Readonly<Record<string, unknown>>;
}

const cases = parse(readFileSync(join(import.meta.dirname, "cases.yaml"), "utf8")) as Record<string, Case>;
const projects = join(import.meta.dirname, "compose");
/** Only a stack for development takes the values of `.env`. */
const stack = `dev-cases-${process.pid}`;
const stackFile = join(workspace.root, `Pulumi.${stack}.yaml`);
const secretsFile = join(workspace.stateDir, `secrets.${stack}.yaml`);
const node = {
  status: {
    nodeInfo: { kubeletVersion: "v1.37.0", operatingSystem: "linux", architecture: "amd64" },
    runtimeHandlers: [{ name: "", features: { userNamespaces: true } }],
  },
};

let registry: FakeRegistry;
beforeAll(async () => void (registry = await FakeRegistry.start()));
afterAll(() => registry.stop());
afterEach(() => {
  for (const file of [stackFile, secretsFile]) rmSync(file, { force: true });
});

it.each(Object.entries(cases))("%s", async (_name, { compose, files = {}, images = {}, ...expected }) => {
  const directory = temporaryDirectory();
  for (const [path, text] of Object.entries({ ...files, "compose.yaml": stringify(compose) })) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  const { said, objects } = await imported(directory, images);
  const { config } = parse(readFileSync(stackFile, "utf8")) as { config: Record<string, unknown> };
  const sections = Object.fromEntries(Object.entries(config).map(([key, one]) => [key.replace("quorum:", ""), one]));
  expect(differences(sections, expected.stack ?? {}), stringify(sections)).toEqual([]);
  expect(differences(said.replace(/\n *# {3}/g, " "), expected.says ?? "//"), said).toEqual([]);
  const secrets = existsSync(secretsFile) ? (parse(readFileSync(secretsFile, "utf8")) as object) : {};
  expect(secrets).toMatchObject(expected.secrets ?? {});
  const byName = Object.fromEntries(objects.map((one) => [`${one.kind}/${one.metadata.name}`, one]));
  expect(differences(byName, expected.render ?? {})).toEqual([]);
  expect(lostOf(directory, objects, said)).toEqual([]);
});

it.each(["blog", "shop"])("every setting of the project %s is in its render or in a comment", async (name) => {
  const { said, objects } = await imported(join(projects, name));
  expect(lostOf(join(projects, name), objects, said)).toEqual([]);
});

it("a render that lacks a variable, a port, a volume, a call or a secret is detected", async () => {
  const directory = temporaryDirectory();
  const web = { image: "nginx:1.31", depends_on: ["db"] };
  const db = { image: "redis:8" };
  const write = (services: object) => writeFileSync(join(directory, "compose.yaml"), stringify({ services }));
  write({ web: { image: web.image, ports: ["80:80"] }, db: { ...db, networks: ["other"] } });
  const { said, objects } = await imported(directory);
  const more = { environment: ["MODE=1"], expose: [81], volumes: ["files:/files"], secrets: ["token"] };
  write({ web: { ...web, ...more }, db, mail: db });
  expect(lostOf(directory, objects, said)).toEqual([
    ...["MODE", "81", "/run/secrets/token", "/files", "call of db"].map((what) => `${what} of web`),
    "service mail",
  ]);
});

/** Runs `new` with a registry that has these images and the public ones, and renders the stack. */
async function imported(
  directory: string,
  images: Case["images"] = {},
): Promise<{ said: string; objects: Rendered[] }> {
  await serveApi(({ resource }) => (resource === "nodes" ? items([node]) : undefined));
  fakeProgram("docker", "exit 1");
  const cache = temporaryDirectory();
  registry.manifests.clear();
  const read: typeof readImages = async (expected, sources) => {
    for (const { image } of expected) {
      const found = images[image] ?? likePublic(image, publicImages());
      if (found !== undefined) await putImage(registry, image, found);
    }
    const open = (_registry: string, path: string) => Promise.resolve(new Repository(registry.host, path));
    return readImages(expected, { ...sources, open, cache });
  };
  let message = "";
  const output = vi.spyOn(process.stdout, "write").mockImplementation((text) => Boolean((message += String(text))));
  const warnings = vi.spyOn(process.stderr, "write").mockImplementation(() => true);
  try {
    await newStack([stack, "--from", directory, "--context", "test", "--registry", "localhost:5001"], undefined, read);
    const ofNew = `${message}${readFileSync(stackFile, "utf8")}`;
    const out = join(temporaryDirectory(), "out");
    await render(["--stack", stack, "--out", out]);
    return { said: ofNew, objects: objectsIn(out) };
  } finally {
    for (const spy of [output, warnings]) spy.mockRestore();
  }
}

/** The paths at which a value differs from the expected one; unlisted fields are ignored. */
function differences(value: unknown, expected: unknown, path = ""): string[] {
  const isPattern = typeof expected === "string" && expected.startsWith("/") && expected.endsWith("/");
  if (isPattern) return new RegExp(expected.slice(1, -1)).test(String(value)) ? [] : [`${path} is ${String(value)}`];
  if (expected === null) return value === undefined ? [] : [`${path} is ${JSON.stringify(value)}`];
  if (typeof expected !== "object") return value === expected ? [] : [`${path} is ${JSON.stringify(value)}`];
  if (Array.isArray(expected) && (value as unknown[] | undefined)?.length !== expected.length)
    return [`${path} is ${JSON.stringify(value)}`];
  return Object.entries(expected).flatMap(([key, one]) =>
    differences((value as Record<string, unknown> | undefined)?.[key], one, `${path}.${key}`),
  );
}
