import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Workspace } from "../../../src/system/files.ts";
import { contextHash } from "../../../components/image/context-hash.ts";
import { ImageProvider } from "../../../src/engine/images/image.ts";
import { toolCluster, type ToolCluster } from "../../../src/local/tool-clusters.ts";
import { digestOfBytes } from "../../../src/oci/repository.ts";
import { type Registration, unknown } from "../../../src/engine/runtime/registration.ts";
import { registration } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";
import { setRebuilds } from "../../../src/config/rebuilds.ts";
import { displayTasks } from "../../../src/system/progress.ts";

const digest = `sha256:${"a".repeat(64)}`;

/** A registry that keeps its tags in a file, so that a fake Docker can push into it. */
async function registry(answer?: (request: IncomingMessage, response: ServerResponse) => boolean): Promise<string> {
  const server = createServer((request, response) => {
    if (answer?.(request, response) === true) return;
    response.writeHead(404).end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => new Promise<void>((resolve) => void server.close(() => resolve())));
  return `localhost:${(server.address() as AddressInfo).port}`;
}

/** Serves every tag that is listed in a file of the workspace. */
const pushedTags = (workspace: Workspace) => (request: IncomingMessage, response: ServerResponse) => {
  const tag = request.url?.split("/").at(-1) ?? "";
  if (!readFileSync(join(workspace.stateDir, "pushed"), "utf8").includes(`:${tag}\n`)) return false;
  response.writeHead(200, { "docker-content-digest": digest }).end();
  return true;
};

/** A fake Docker that records its calls, and pushes by writing the tag to a file. */
const docker = (workspace: Workspace, extra = "") => `
echo "$@" >>"${workspace.stateDir}/docker.log"
echo "BUILDKIT=$DOCKER_BUILDKIT HOST=$DOCKER_HOST SECRET=$TOKEN $(cat "$DOCKER_CONFIG/config.json" 2>/dev/null)" >>"${workspace.stateDir}/docker.env"
${extra}
case "$1" in
  buildx) exit 1;;
  push) echo "$2" >>"${workspace.stateDir}/pushed"; echo "dev: digest: ${digest} size: 1";;
esac`;

function checkout(): Workspace {
  const workspace = temporaryWorkspace({
    "app/Dockerfile": "FROM scratch\n",
    "app/main.ts": "1",
    ".quorum/pushed": "",
  });
  return workspace;
}

/** A port that nothing listens on. */
const nowhere = "localhost:2";

const read = (workspace: Workspace, name: string) => readFileSync(join(workspace.stateDir, name), "utf8");

function image(host: string, more: Record<string, unknown> = {}, options: Partial<Registration> = {}): Registration {
  return registration({
    type: "docker:index/image:Image",
    name: "app",
    inputs: { imageName: `${host}/quorum/app:dev`, build: { context: "app" }, ...more },
    ...options,
  });
}

function maker(workspace: Workspace, preview = false, network?: string) {
  const said: string[] = [];
  const docker = () => Promise.resolve({ path: "docker", host: "unix:///run/x.sock", network });
  return { said, maker: new ImageProvider({ workspace, preview, log: (line) => said.push(line), docker }) };
}

describe("an image", () => {
  test("is built and pushed with its tag and a content tag, and then referenced by digest", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    fakeProgram("docker", docker(workspace));
    const { maker: images } = maker(workspace);
    const { outputs } = await images.make(
      image(host, {
        build: { context: "app", args: { A: "1" }, platform: "linux/amd64", network: "host", target: "run" },
      }),
    );
    expect(outputs).toMatchObject({ baseImageName: `${host}/quorum/app`, repoDigest: `${host}/quorum/app@${digest}` });
    expect(images.results).toEqual([{ name: "app", reference: `${host}/quorum/app@${digest}`, built: true }]);
    const [buildx, build, ...pushes] = read(workspace, "docker.log").trim().split("\n");
    expect(buildx).toBe("buildx version");
    expect(build).toMatch(
      new RegExp(
        `^build --tag ${host}/quorum/app:dev --tag ${host}/quorum/app:ctx-[0-9a-f]{40} --file .*/app/Dockerfile --build-arg A=1 --platform linux/amd64 --target run --network host .*/app$`,
      ),
    );
    expect(pushes).toEqual([expect.stringMatching(/^push .*:ctx-[0-9a-f]{40}$/), `push ${host}/quorum/app:dev`]);
    expect(read(workspace, "docker.env")).toContain("BUILDKIT=0 HOST=unix:///run/x.sock");
  });

  test("is shown as built", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    fakeProgram("docker", docker(workspace));
    const finish = vi.fn();
    using _ = displayTasks({ isTerminal: false, show: vi.fn(), finish, close: vi.fn() });
    await maker(workspace).maker.make(image(host));
    expect(finish.mock.calls).toMatchObject([[{ name: "image app", state: "done", text: "built" }]]);
  });

  test("is built in the daemon's default build network, unless it specifies one", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    fakeProgram("docker", docker(workspace));
    await maker(workspace, false, "host").maker.make(image(host));
    expect(read(workspace, "docker.log")).toMatch(/^build .* --network host .*\/app$/m);
  });

  test("is neither built nor pushed while the registry has its content, and is rebuilt when that changes", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    fakeProgram("docker", docker(workspace));
    await maker(workspace).maker.make(image(host));
    const calls = read(workspace, "docker.log");
    const { maker: second } = maker(workspace);
    expect((await second.make(image(host))).outputs["repoDigest"]).toBe(`${host}/quorum/app@${digest}`);
    expect(second.results[0]?.built).toBe(false);
    expect(read(workspace, "docker.log")).toBe(calls);
    writeFileSync(join(workspace.root, "app/main.ts"), "2");
    await maker(workspace).maker.make(image(host));
    expect(read(workspace, "docker.log")).not.toBe(calls);
  });

  test("gets a new name with a rebuild, so that nodes which load images replace it", async () => {
    const workspace = checkout();
    fakeProgram("docker", docker(workspace, '[ "$1" != image ] || exit 1'));
    setRebuilds({ ids: { app: "new" }, newId: "new" });
    onTestFinished(() => setRebuilds(undefined));
    const images = new ImageProvider({
      ...{ workspace, preview: false, log: () => undefined },
      docker: () => Promise.resolve({ path: "docker", host: undefined }),
      loadsInto: { tool: "Docker Desktop" } as ToolCluster,
    });
    for (const rebuildId of [undefined, "new"]) await images.make(image(nowhere, { rebuildId }));
    expect(new Set(images.results.map(({ reference }) => reference)).size).toBe(2);
    expect(read(workspace, "docker.log").match(/--pull --no-cache/g)).toHaveLength(1);
  });

  test("is reported on every up, since the run that pushed it may have ended early, and never in a preview", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    fakeProgram("docker", docker(workspace));
    const told: string[] = [];
    const make = (preview: boolean, pushed: () => Promise<void>) =>
      new ImageProvider({
        workspace,
        preview,
        log: () => undefined,
        docker: () => Promise.resolve({ path: "docker", host: undefined }),
        pushed: ({ name, digest }) => (told.push(`${name}@${digest}`), pushed()),
      }).make(image(host));
    await expect(make(false, () => Promise.reject(new Error("ended")))).rejects.toThrow("ended");
    await make(false, () => Promise.resolve());
    await make(true, () => Promise.resolve());
    expect(told).toEqual(Array(2).fill(`${host}/quorum/app@${digest}`));
  });

  test.each([
    ["in its registry is pinned to its tag's digest, which a label records", "", (host: string) => `${host}/base:1`],
    ["that is given by digest is unchanged", digest, (host: string) => `${host}/base:1@${digest}`],
    ["that no registry resolves is unchanged", "", () => `${nowhere}/base:1`],
  ])("a base %s", async (_, given, baseOf) => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    writeFileSync(join(workspace.stateDir, "pushed"), `${host}/base:1\n`);
    fakeProgram("docker", docker(workspace));
    const args = { BASE: baseOf(host), BASE_DIGEST: given };
    await maker(workspace).maker.make(image(host, { build: { context: "app", args } }));
    const [, build = ""] = read(workspace, "docker.log").split("\n");
    const reached = baseOf(host).startsWith(host);
    expect(build).toContain(
      reached
        ? `--build-arg BASE=${host}/base:1@${digest} --build-arg BASE_DIGEST=${digest} `
        : `--build-arg BASE=${nowhere}/base:1 --build-arg BASE_DIGEST= `,
    );
  });

  test("is never built in a preview: its digest comes from the registry, or is unknown", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    fakeProgram("docker", docker(workspace));
    const before = await maker(workspace, true).maker.make(image(host));
    expect(before.outputs["repoDigest"]).toBe(unknown);
    await maker(workspace).maker.make(image(host));
    const calls = read(workspace, "docker.log");
    const after = await maker(workspace, true).maker.make(image(host));
    expect(after.outputs["repoDigest"]).toBe(`${host}/quorum/app@${digest}`);
    expect((await maker(workspace, true).maker.make(image(nowhere))).outputs["repoDigest"]).toBe(unknown);
    expect((await maker(workspace, true).maker.make(image(host, { build: unknown }))).outputs["repoDigest"]).toBe(
      unknown,
    );
    expect(read(workspace, "docker.log")).toBe(calls);
  });

  test("credentials and secret arguments reach Docker without appearing in the process list", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    fakeProgram("docker", docker(workspace));
    const inputs = {
      build: { context: "app", args: { TOKEN: "hush-1" } },
      registry: { server: host, username: "me", password: "hush-2" },
    };
    await maker(workspace).maker.make(
      image(host, inputs, {
        secretPaths: [
          ["build", "args", "TOKEN"],
          ["registry", "password"],
        ],
      }),
    );
    expect(read(workspace, "docker.log")).toMatch(/--build-arg TOKEN \//);
    expect(read(workspace, "docker.log")).not.toContain("hush");
    expect(read(workspace, "docker.env")).toContain("SECRET=hush-1");
    expect(read(workspace, "docker.env")).toContain(Buffer.from("me:hush-2").toString("base64"));
  });

  test("a secret argument enters the tag through a slow hash, and a secret base is resolved like any other", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    writeFileSync(join(workspace.stateDir, "pushed"), `${host}/base:1\n`);
    fakeProgram("docker", `${docker(workspace)}\necho "BASE=$BASE" >>"${workspace.stateDir}/docker.env"`);
    const make = async (args: Record<string, string>, secrets: string[]) => {
      const secretPaths = secrets.map((name) => ["build", "args", name]);
      await maker(workspace).maker.make(image(host, { build: { context: "app", args } }, { secretPaths }));
      return /^push .*:(ctx-\w+)$/m.exec(read(workspace, "docker.log").split("\n").slice(-3).join("\n"))?.[1];
    };
    const args = { TOKEN: "hush", BASE: `${host}/base:1`, BASE_DIGEST: "" };
    const tag = await make(args, ["TOKEN", "BASE"]);
    expect(read(workspace, "docker.env")).toContain(`BASE=${host}/base:1@${digest}\n`);
    const context = join(workspace.root, "app");
    expect(tag).not.toBe(`ctx-${contextHash({ context, dockerfile: join(context, "Dockerfile"), args })}`);
    expect(await make({ ...args, TOKEN: "hush-2" }, ["TOKEN", "BASE"])).not.toBe(tag);
  });

  test("push credentials preserve the user's Docker settings, both for the build and on disk", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    const own = temporaryDirectory();
    const settings = {
      auths: { "base.example": { auth: "b3RoZXI=" }, [host]: { auth: "b2xk", identitytoken: "old" } },
      credsStore: "desktop",
      credHelpers: { "cloud.example": "cloud" },
      currentContext: "colima",
    };
    writeFileSync(join(own, "config.json"), JSON.stringify(settings));
    for (const name of ["contexts", "cli-plugins"]) {
      mkdirSync(join(own, name));
      writeFileSync(join(own, name, "kept"), name);
    }
    const before = process.env["DOCKER_CONFIG"];
    process.env["DOCKER_CONFIG"] = own;
    onTestFinished(() => {
      if (before === undefined) delete process.env["DOCKER_CONFIG"];
      else process.env["DOCKER_CONFIG"] = before;
    });
    // A killed run left its directory here.
    mkdirSync(join(workspace.stateDir, "docker-999999999-a"));
    fakeProgram(
      "docker",
      docker(workspace, `cat "$DOCKER_CONFIG"/{contexts,cli-plugins}/kept >"${workspace.stateDir}/linked"`),
    );
    await maker(workspace).maker.make(image(host, { registry: { username: "me", password: "hush" } }));
    // The first call only asks for the builder's version.
    const [, given = "", ...pushes] = read(workspace, "docker.env").match(/\{.*\}$/gm) ?? [];
    expect(pushes).toEqual([given, given]);
    expect(JSON.parse(given)).toEqual({
      ...settings,
      auths: { ...settings.auths, [host]: { auth: Buffer.from("me:hush").toString("base64") } },
      credHelpers: { ...settings.credHelpers, [host]: "" },
    });
    expect(read(workspace, "linked")).toBe("contextscli-plugins");
    expect(JSON.parse(readFileSync(join(own, "config.json"), "utf8"))).toEqual(settings);
    expect(existsSync(join(own, "contexts/kept"))).toBe(true);
    expect(readdirSync(workspace.stateDir).filter((name) => name.startsWith("docker-"))).toEqual([]);
  });

  test.each<[string, string, RegExp]>([
    [
      "no daemon",
      'echo "Cannot connect to the Docker daemon at unix:///x." >&2; exit 1',
      /^no Docker daemon is running, but .* must be built; start Docker/,
    ],
    [
      "a Dockerfile that fails",
      '[ "$1" = build ] && { seq 30; echo "step says no" >&2; exit 1; }',
      /^building .* failed; fix the Dockerfile.*\n12\n.*\n30\nstep says no$/s,
    ],
    [
      "a full disk",
      '[ "$1" = build ] && { echo "write: no space left on device" >&2; exit 1; }',
      /the disk is full; free some space/,
    ],
    [
      "a rejected push",
      '[ "$1" = push ] && { echo "denied: pushes are closed" >&2; exit 1; }',
      /^registry localhost:\d+ denied access to quorum\/app \(no credentials are set; denied: pushes are closed\); set .*credentials/,
    ],
    [
      "a registry that Docker cannot reach",
      '[ "$1" = push ] && { echo "dial tcp: connection refused" >&2; exit 1; }',
      /is unreachable for Docker \(dial tcp: connection refused\)/,
    ],
    [
      "a registry without HTTPS",
      '[ "$1" = push ] && { echo "server gave HTTP response to HTTPS client" >&2; exit 1; }',
      /uses HTTP.*insecure-registries/,
    ],
  ])("%s fails with one message", async (_title, script, message) => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    fakeProgram("docker", docker(workspace, script));
    expect(await failureOf(() => maker(workspace).maker.make(image(host)))).toMatch(message);
  });

  test("an unreachable registry fails before the build", async () => {
    const workspace = checkout();
    fakeProgram("docker", docker(workspace));
    expect(await failureOf(() => maker(workspace).maker.make(image(nowhere)))).toMatch(
      /^registry localhost:2 is unreachable \(ECONNREFUSED\)/,
    );
  });

  test.each([401, 403])("the answer %i may be that for a new repository, so the push decides", async (status) => {
    const workspace = checkout();
    const pushed = pushedTags(workspace);
    const host = await registry(
      (request, response) => pushed(request, response) || Boolean(response.writeHead(status).end()),
    );
    const make = () => maker(workspace).maker.make(image(host, { registry: { username: "me", password: "hush" } }));
    fakeProgram("docker", docker(workspace, '[ "$1" = push ] && { echo unauthorized >&2; exit 1; }'));
    const message = await failureOf(make);
    expect(message).toMatch(/denied access to quorum\/app \(user me; unauthorized\)/);
    expect(message).not.toContain("hush");
    fakeProgram("docker", docker(workspace));
    expect((await make()).outputs["repoDigest"]).toBe(`${host}/quorum/app@${digest}`);
  });

  test("a context with the state directory is not built", async () => {
    const workspace = checkout();
    fakeProgram("docker", "exit 1");
    const inputs = { build: { context: ".", dockerfile: "app/Dockerfile" } };
    expect(await failureOf(() => maker(workspace).maker.make(image(nowhere, inputs)))).toContain(
      `includes .quorum/, whose kubeconfigs, keys and secrets could end up in the image; add the line **/.quorum at the end of ${workspace.root}/.dockerignore`,
    );
  });

  test.each<[Record<string, unknown>, RegExp]>([
    [{ imageName: undefined }, /has no imageName/],
    [{ skipPush: true }, /has skipPush, but without a push it has no digest/],
    [{ imageName: "x@sha256:1" }, /an image name for a push needs a tag and no digest/],
  ])("%j is rejected", async (inputs, message) => {
    expect(await failureOf(() => maker(checkout()).maker.make(image(nowhere, inputs)))).toMatch(message);
  });
});

describe.each([
  ["pushed", "linux/amd64", undefined],
  ["pushed by the builder", "linux/amd64,linux/arm64", undefined],
  ["loaded into the nodes", "linux/amd64", toolCluster("docker-desktop", {})],
])("an image that is %s", (_title, platform, loadsInto) => {
  test.each([
    ["saved", "echo 2 >app/main.ts"],
    ["deleted", "rm -r app"],
  ])("is not reused if a file was %s during its build", async (_change, edit) => {
    const workspace = checkout();
    const tags = join(workspace.stateDir, "pushed");
    const host = await registry((request, response) => {
      if (request.method === "HEAD") return pushedTags(workspace)(request, response);
      if (request.method === "PUT") appendFileSync(tags, `:${request.url?.split("/").at(-1)}\n`);
      return Boolean(response.end(JSON.stringify({ schemaVersion: 2, mediaType: "index", manifests: [] })));
    });
    const store = `case "$1 $2 $3" in
      "buildx version ") exit 0;;
      "buildx build --push") echo "$5" >>${tags};;
      "build --load --tag") echo "$6" >>.quorum/local;;
      tag*) echo "$3" >>.quorum/local;;
      rmi*) sed -i "\\|$2|d" .quorum/local;;
      push*) grep -q "$2" .quorum/local || [ "\${2##*:}" = dev ] || exit 1;;
      "image inspect"*) exec grep -qs "$3" ${workspace.stateDir}/local;;
    esac; case "$*" in *"build --"*) eval "$EDIT"; exit 0;; esac`;
    fakeProgram("kubectl", "");
    const said: string[] = [];
    const cli = () => Promise.resolve({ path: "docker", host: undefined });
    const images = new ImageProvider({
      workspace,
      preview: false,
      log: (line) => said.push(line),
      docker: cli,
      loadsInto,
    });
    for (const during of [edit, "", ""]) {
      mkdirSync(join(workspace.root, "app"), { recursive: true });
      writeFileSync(join(workspace.root, "app/Dockerfile"), "FROM scratch\n");
      writeFileSync(join(workspace.root, "app/main.ts"), "1");
      fakeProgram("docker", docker(workspace, `EDIT='${during}'\n${store}`));
      await images.make(image(host, { build: { context: "app", platform } }));
    }
    expect(images.results.map(({ built }) => built)).toEqual([true, true, false]);
    expect(said.filter((line) => line.startsWith("files changed while"))).toHaveLength(1);
  });
});

test.each(["tag", "rmi"])("names the image to remove if docker %s fails after its files changed", async (command) => {
  const workspace = checkout();
  const host = await registry(pushedTags(workspace));
  const script = `case "$1" in build) echo 2 >app/main.ts; exit 0;; tag|rmi) [ $1 != ${command} ] && exit 0; echo full >&2; exit 1;; esac`;
  fakeProgram("docker", docker(workspace, script));
  await expect(maker(workspace).maker.make(image(host))).rejects.toThrow(
    new RegExp(`^docker ${command} .* failed \\(full\\); run: docker rmi \\S+:ctx-\\w+$`),
  );
  expect(read(workspace, "pushed")).toBe("");
});

describe("a build with BuildKit", () => {
  const withBuildx = (workspace: Workspace, extra = "") =>
    docker(workspace, `[ "$2" != version ] || exit 0\n[ "$1" != buildx ] || shift\n${extra}`);
  const buildOf = (workspace: Workspace) => /^buildx build .*/m.exec(read(workspace, "docker.log"))?.[0];

  test("gets secrets by reference, and its log and message show none", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    writeFileSync(join(workspace.root, "npmrc"), "registry=x\n//example.test/:_authToken=from-the-file\n");
    vi.stubEnv("NPM_TOKEN", "from-the-shell");
    onTestFinished(() => void vi.unstubAllEnvs());
    const leaks = 'printf from-the-; sleep 0.1; echo shell; echo "token from-the-file" >&2; exit 1';
    fakeProgram("docker", withBuildx(workspace, leaks));
    const buildKit = {
      secrets: { npm: { environment: "NPM_TOKEN" }, rc: { file: "npmrc" } },
      ssh: ["default"],
      additionalContexts: { base: "docker-image://alpine:3" },
      cacheFrom: ["type=registry,ref=a"],
      cacheTo: ["type=inline"],
    };
    const failure = await failureOf(() => maker(workspace).maker.make(image(host, { buildKit })));
    expect(buildOf(workspace)).toMatch(/^buildx build --load /);
    expect(buildOf(workspace)).toContain(
      `--secret id=npm,env=NPM_TOKEN --secret id=rc,src=${workspace.root}/npmrc --ssh default --build-context base=docker-image://alpine:3 --cache-from type=registry,ref=a --cache-to type=inline`,
    );
    for (const text of [String(failure), read(workspace, "logs/image-app.log")]) {
      expect(text).toContain("token [secret]");
      expect(text).not.toContain("from-the");
    }
  });

  test.each([
    [{ environment: "NOT_SET_HERE" }, 'secrets.npm.environment is "NOT_SET_HERE", but this variable is not set'],
    [{ file: "missing" }, 'secrets.npm.file is "missing", but that file cannot be read'],
    [{ file: "app/main.ts" }, "could end up in the image; add the line main.ts to the .dockerignore"],
  ])("does not start with the secret %j", async (npm, message) => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    fakeProgram("docker", withBuildx(workspace));
    await expect(maker(workspace).maker.make(image(host, { buildKit: { secrets: { npm } } }))).rejects.toThrow(message);
    expect(existsSync(join(workspace.stateDir, "docker.log"))).toBe(false);
  });

  test("is repeated when a file of an additional context changes", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    fakeProgram("docker", withBuildx(workspace));
    mkdirSync(join(workspace.root, "shared"));
    const { maker: images } = maker(workspace);
    for (const text of ["1", "1", "2"]) {
      writeFileSync(join(workspace.root, "shared/file"), text);
      await images.make(image(host, { buildKit: { additionalContexts: { shared: "shared" } } }));
    }
    expect(images.results.map(({ built }) => built)).toEqual([true, false, true]);
  });

  test("reads additional contexts from images if Docker has none, and removes these", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    const old = `case "$*" in *--build-context*) echo unsupported frontend capability >&2; exit 1;; esac
      for word; do case "$word" in */Dockerfile) cat "$word" >${workspace.stateDir}/sent;; esac; done`;
    fakeProgram("docker", withBuildx(workspace, old));
    mkdirSync(join(workspace.root, "shared"));
    const text = (base: string, shared: string) =>
      `FROM ${base}\nCOPY --from=${shared} shared /\nRUN --mount=from=${shared},target=/a true\nCOPY --from=0 / /`;
    writeFileSync(join(workspace.root, "app/Dockerfile"), text("base", "shared"));
    const make = (base: string) =>
      maker(workspace).maker.make(image(host, { buildKit: { additionalContexts: { shared: "shared", base } } }));
    await make("docker-image://alpine:3");
    const calls = read(workspace, "docker.log");
    const [, name = ""] = /--tag (localhost\/quorum-context:\S+) .*\/shared$/m.exec(calls) ?? [];
    expect(read(workspace, "sent")).toBe(text("alpine:3", name));
    expect(calls).toContain(`\nrmi ${name}\n`);
    await expect(make("https://example.test/base.git")).rejects.toThrow("need Docker 23 or newer");
  });

  test("appends instructions to its target, keeps its ignore file, and is repeated when they change", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    const saves = `for word; do case "$word" in */Dockerfile) cat "$word" "$word.dockerignore" >${workspace.stateDir}/sent;; esac; done`;
    fakeProgram("docker", withBuildx(workspace, saves));
    writeFileSync(join(workspace.root, "app/Dockerfile"), "FROM scratch AS dev\nFROM scratch");
    writeFileSync(join(workspace.root, "app/Dockerfile.dockerignore"), ".env");
    const { maker: images } = maker(workspace);
    for (const line of ["COPY . /a", "COPY . /a", "COPY . /b"])
      await images.make(image(host, { build: { context: "app", target: "dev" }, buildKit: { append: [line] } }));
    expect(images.results.map(({ built }) => built)).toEqual([true, false, true]);
    expect(read(workspace, "sent")).toBe("FROM scratch AS dev\nFROM scratch\nFROM dev\nCOPY . /b\n.env");
    expect(buildOf(workspace)).not.toContain("--target");
  });

  test("succeeds in a registry that refuses to move the stack's tag", async () => {
    const workspace = checkout();
    const host = await registry(pushedTags(workspace));
    const refuses = `case "$1 $2" in "push "*:dev) echo "tag invalid: the repository is immutable" >&2; exit 1;; esac`;
    fakeProgram("docker", withBuildx(workspace, refuses));
    const { maker: images, said } = maker(workspace);
    expect((await images.make(image(host))).outputs["repoDigest"]).toBe(`${host}/quorum/app@${digest}`);
    expect(said.join("\n")).toContain("tags are immutable");
  });
});

describe("an image that the registry already has", () => {
  const [reused, reverted] = ['{"schemaVersion":2,"layers":[]}', '{"schemaVersion":2}'];

  /** Makes the image while the tag `dev` names `tagged`, in a registry that answers each write with `status`. */
  async function reuse(tagged: string | undefined, { status = 201, preview = false } = {}) {
    let writes = 0;
    const host = await registry((request, response) => {
      const isStackTag = request.url?.endsWith("/manifests/dev") === true;
      if (request.method === "PUT") {
        void text(request).then((body) => {
          writes++;
          if (isStackTag && status === 201) tagged = body;
          response.writeHead(status).end();
        });
        return true;
      }
      const body = isStackTag ? tagged : reused;
      if (body === undefined) return false;
      response.writeHead(200, { "docker-content-digest": digestOfBytes(Buffer.from(body)) }).end(body);
      return true;
    });
    const { outputs } = await maker(checkout(), preview).maker.make(image(host));
    expect(outputs["repoDigest"]).toBe(`${host}/quorum/app@${digestOfBytes(Buffer.from(reused))}`);
    return { tagged, writes };
  }

  test.each([
    ["after a change was reverted", reverted],
    ["if another stack built it", undefined],
  ])("gets the stack's tag %s", async (_, before) => {
    expect(await reuse(before)).toEqual({ tagged: reused, writes: 1 });
  });

  test("is not tagged twice, nor in a preview", async () => {
    expect((await reuse(reused)).writes).toBe(0);
    expect((await reuse(reverted, { preview: true })).writes).toBe(0);
  });

  test.each([400, 403])("is deployed although the registry refuses the tag with %i", async (status) => {
    expect(await reuse(reverted, { status })).toEqual({ tagged: reverted, writes: 1 });
  });
});
