import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { contextHash } from "../../components/image/context-hash.ts";
import { imageCatalog } from "../../src/config/catalog.ts";
import { buildDirectories } from "../../src/engine/direct/live-images.ts";
import { buildAsNamed } from "../../src/engine/images/docker-build.ts";
import { readJob } from "../../src/engine/images/image-job.ts";
import { imageType } from "../../src/engine/runtime/registration.ts";
import type { Evaluation } from "../../src/engine/session/session.ts";
import { buildArgs } from "../../src/program/build-args.ts";
import { pageContext, preparePage } from "../../src/program/dashboards-page.ts";
import { machinePlatform } from "../../src/roots/platform.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory, temporaryWorkspace } from "../support/temporary-files.ts";

/** An installed release, whose page has one script. */
function release(version: string): string {
  const root = temporaryDirectory();
  const files = ["Dockerfile", "package.json", "package-lock.json", "sources.txt", `page/${version}.js`];
  for (const file of files.map((name) => join(root, "src/dashboards-ui", name))) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, version);
  }
  return root;
}

async function prepared(project: string, from: string): Promise<string> {
  fakeProgram("npm", "exit 1");
  await preparePage(project, (line) => expect.fail(line), from);
  const context = join(project, pageContext);
  return contextHash({ context, dockerfile: join(context, "Dockerfile"), args: {} });
}

test("a release's page needs no npm, and is the same image wherever it and the project are", async () => {
  expect(await prepared(temporaryDirectory(), release("1"))).toBe(await prepared(temporaryDirectory(), release("1")));
});

test("an upgrade replaces the page's files", async () => {
  const project = temporaryDirectory();
  await prepared(project, release("1"));
  await prepared(project, release("2"));
  expect(readdirSync(join(project, pageContext, "page"))).toEqual(["2.js"]);
});

test("the page's image has no label from the project's commits", () => {
  const images = { catalog: imageCatalog() } as Parameters<typeof buildArgs>[1];
  const args = buildArgs({ context: "src/dashboards-ui", platform: "linux/amd64", args: {} }, images);
  expect(Object.keys(args)).toEqual(["BASE", "BASE_NAME", "BASE_DIGEST"]);
});

test("dev does not watch the page", () => {
  const resources = ["app", pageContext].map((context) => ({ type: imageType, inputs: { build: { context } } }));
  expect(buildDirectories({ resources } as unknown as Evaluation)).toEqual(["app"]);
});

const dockerfile = readFileSync(join(import.meta.dirname, "../../src/dashboards-ui/Dockerfile"), "utf8");

test("the page's build runs no program of the target platform, so it needs no emulation", () => {
  const running = dockerfile.split(/^FROM /m).filter((stage) => /^RUN /m.test(stage));
  expect(running.filter((stage) => !stage.startsWith("--platform=${BUILDPLATFORM"))).toEqual([]);
});

test.each([
  [machinePlatform, "legacy"],
  ["linux/riscv64", "buildx"],
])("without Docker's plugin, the page for %s is built by %s", async (platform, builder) => {
  const workspace = temporaryWorkspace({ "page/Dockerfile": dockerfile });
  const path = fakeProgram("docker", '[ "$1" = build ] && printf legacy > builder');
  fakeProgram("docker-buildx", "printf buildx > builder");
  const inputs = { imageName: "localhost:1/page:dev", build: { context: "page", platform } };
  const job = readJob({ name: "page", inputs, secretPaths: [] }, workspace);
  await buildAsNamed(job, { workspace, log: () => undefined, docker: async () => ({ path, host: undefined }) });
  expect(readFileSync(join(workspace.root, "builder"), "utf8")).toBe(builder);
});
