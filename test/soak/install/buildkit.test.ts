import { spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { imageVariable } from "../../../components/image/context-hash.ts";
import { goProgram } from "../../../src/local/toolchain/index.ts";
import { buildxProgram, dockerForBuilds } from "../../../src/local/tools.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { cacheDir, ensureDir, stateDir } from "../../../src/system/paths.ts";
import { run } from "../../../src/system/run.ts";
import { eventually, succeed } from "../../e2e/support/quorum.ts";

// Debian 12's Docker has a BuildKit without named contexts, cache export and several platforms, so this is a builder of its own.
const version = "v0.33.1";
const directory = join(stateDir, "test-buildkit");
const address = `unix://${directory}/socket`;
const env = { BUILDX_CONFIG: join(directory, "buildx"), BUILDX_BUILDER: "own" };
const repository = new Repository("127.0.0.1:5000", "quorum/buildkit");
let stop: () => Promise<unknown>;

async function buildkitd(): Promise<string> {
  const cwd = ensureDir(join(cacheDir, "tools", `buildkitd-${version}`));
  const main = "github.com/moby/buildkit/cmd/buildkitd";
  if (!existsSync(join(cwd, "buildkitd"))) {
    writeFileSync(join(cwd, "go.mod"), "module builder\n");
    await run(goProgram(), ["get", `${main}@${version}`], { cwd });
    await run(goProgram(), ["build", main], { cwd, env: { CGO_ENABLED: "0" } });
  }
  return join(cwd, "buildkitd");
}

beforeAll(async () => {
  const options = ["--root", ensureDir(join(directory, "root")), "--addr", address, "--containerd-worker=false"];
  const own = ["--oci-worker-snapshotter=native", "--otel-socket-path", join(directory, "otel")];
  const daemon = spawn(await buildkitd(), [...options, ...own], { stdio: "ignore" });
  const ended = new Promise((resolve) => daemon.once("exit", resolve));
  stop = () => (daemon.kill(), ended);
  await eventually("BuildKit's socket", 60, () => Promise.resolve(existsSync(join(directory, "socket")) || undefined));
  await run(await buildxProgram(console.log), ["create", "--name", "own", "--driver", "remote", address], { env });
  await run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(directory, "key")]);
  writeFileSync(
    join(ensureDir(join(directory, "app")), "Dockerfile"),
    `FROM --platform=$BUILDPLATFORM localhost:5000/library/busybox:1 AS build
ARG TARGETARCH
COPY --from=shared text /text
RUN --mount=type=ssh,required=true test -S "$SSH_AUTH_SOCK" && echo "$(cat /text) on $TARGETARCH" >/result
FROM scratch
COPY --from=build /result /
`,
  );
});

afterAll(async () => {
  await stop();
  await run("rm", ["-rf", directory]);
});

/** Builds as the Pulumi CLI does. */
function buildImage(text: string, platform: string, more: object = {}, inputs: object = {}) {
  writeFileSync(join(ensureDir(join(directory, "shared")), "text"), text);
  const image = {
    imageName: "localhost:5000/quorum/buildkit:test",
    build: { context: join(directory, "app"), platform, network: "default" },
    buildKit: {
      ssh: [`default=${join(directory, "key")}`],
      additionalContexts: { shared: join(directory, "shared") },
      ...more,
    },
    ...inputs,
  };
  return succeed(["build-image"], { ...env, [imageVariable]: JSON.stringify(image) });
}

function digestOf({ stdout }: { stdout: string }): string {
  expect(stdout).toMatch(/^localhost:5000\/quorum\/buildkit@sha256:[0-9a-f]{64}\n$/);
  return stdout.trim().split("@")[1] ?? "";
}

const build = async (...args: Parameters<typeof buildImage>) => digestOf(await buildImage(...args));

async function contentOf(digest = ""): Promise<string> {
  const [layer] = (await repository.manifest(digest))?.manifest.layers ?? [];
  return gunzipSync(await repository.blob(layer?.digest ?? "")).toString();
}

test("an image for two platforms has the file of an additional context, and is built once", async () => {
  const text = `first-${Date.now()}`;
  const digest = await build(text, "linux/amd64,linux/arm64");
  const index = await repository.manifest("test");
  expect(index?.descriptor.digest).toBe(digest);
  for (const architecture of ["amd64", "arm64"]) {
    const image = index?.manifest.manifests?.find(({ platform }) => platform?.architecture === architecture);
    expect(await contentOf(image?.digest)).toContain(`${text} on ${architecture}`);
  }
  expect(await build(text, "linux/amd64,linux/arm64")).toBe(digest);
});

test("an image for one platform is loaded from that builder, and an empty builder takes its layers from the registry", async () => {
  const text = `second-${Date.now()}`;
  const cache = "type=registry,ref=localhost:5000/quorum/buildkit:cache";
  expect(await contentOf(await build(text, "linux/amd64", { cacheTo: [`${cache},mode=max`] }))).toContain(text);
  await run(await buildxProgram(console.log), ["prune", "--all", "--force"], { env });
  writeFileSync(join(directory, "app", "unused"), "");
  await build(text, "linux/amd64", { cacheFrom: [cache] });
  const log = readFileSync(join(stateDir, "logs", "image-buildkit-image.log"), "utf8");
  expect(log).toMatch(/RUN --mount=type=ssh.*\n#\d+ CACHED/);
});

test.each(["linux/amd64", "linux/amd64,linux/arm64"])(
  "an image for %s whose files keep changing is pushed",
  async (platform) => {
    const saves = setInterval(() => writeFileSync(join(directory, "app", "unused"), String(Date.now())), 100);
    const result = await buildImage("changing", platform).finally(() => clearInterval(saves));
    expect(result.stderr).toContain("files changed while");
    expect((await repository.manifest("test"))?.descriptor.digest).toBe(digestOf(result));
  },
);

test("an image for the nodes of a laptop is in the local Docker under the program's name, and not in the registry", async () => {
  const tag = `ctx-${Date.now()}`;
  const imageName = `localhost:5000/quorum/buildkit:${tag}`;
  const { stdout } = await buildImage("loaded", "linux/amd64", {}, { imageName, skipPush: true });
  expect(stdout).toBe(`${imageName}\n`);
  expect(await repository.manifest(tag)).toBeUndefined();
  const { path, host = "" } = await dockerForBuilds();
  expect(await run(path, ["rmi", imageName], { env: { DOCKER_HOST: host } })).toContain(`Untagged: ${imageName}`);
});
