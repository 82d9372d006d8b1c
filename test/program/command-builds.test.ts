import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { AppImage } from "../../components/image/app-image.ts";
import { missedDaemon } from "../../src/local/docker-context.ts";
import { commandBuilds } from "../../src/program/command-builds.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { record } from "../support/recorder.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";

beforeEach(() => void vi.stubEnv("DOCKER_HOST", ""));
afterEach(() => void vi.unstubAllEnvs());

function useContext(Host: string, more: object = {}): void {
  fakeProgram("docker", `echo '${JSON.stringify([{ Name: "mine", Endpoints: { docker: { Host } }, ...more }])}'`);
}

test("the provider misses a daemon unless its first socket leads there, or DOCKER_HOST is set", () => {
  const { root } = temporaryWorkspace({ own: "", other: "" });
  symlinkSync("own", join(root, "link"));
  const host = `unix://${root}/own`;
  const missedWith = (...names: string[]): unknown => missedDaemon(names.map((name) => join(root, name)));
  useContext(host);
  expect([missedWith("absent"), missedWith("other", "own"), missedWith("absent", "link")]).toEqual([
    { host },
    { host },
    undefined,
  ]);
  vi.stubEnv("DOCKER_HOST", host);
  expect(missedWith("absent")).toBeUndefined();
});

test("a command builds with Podman, and for a context with certificates", () => {
  useContext("tcp://docker.invalid:2376", { TLSMaterial: { docker: ["ca.pem"] } });
  expect(missedDaemon([])).toEqual({});
  fakeProgram("docker", "exit 125");
  expect(commandBuilds({ web: { context: "." }, pinned: { context: ".", digest: "sha256:a" } })).toEqual(["web"]);
});

test.each([
  ["absent", "", ["web"]],
  ["absent", "public/link", []],
  ["index.html", "", []],
])("a link to %s, with %j ignored, leaves %j to a command", (target, ignored, names) => {
  const { root } = temporaryWorkspace({ "public/index.html": "", ".dockerignore": ignored });
  useContext(`unix://${root}/socket`, { Name: "default" });
  symlinkSync(target, join(root, "public/link"));
  expect(commandBuilds({ web: { context: root } })).toEqual(names);
});

test.each([
  [false, { type: "docker:index/image:Image", retainOnDelete: true }],
  [true, { type: "command:local:Command" }],
])("with usesCommand %s, the image is %j, whose removal needs no daemon", async (usesCommand, resource) => {
  const args = { repository: "localhost:5000/app", tag: "dev", context: "app", usesCommand };
  const recording = await record(() => ({ reference: new AppImage("app", args).reference }), { preview: true });
  expect(recording.get("app-image")).toMatchObject(resource);
});
