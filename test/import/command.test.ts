import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { parse } from "yaml";
import { newStack as newFor } from "../../src/cli/commands/new.ts";
import { policy } from "../../src/cli/commands/policy.ts";
import { imageCatalog } from "../../src/config/catalog.ts";
import { loadStack, workspace } from "../../src/engine/stack-file/load-stack.ts";
import { readImages } from "../../src/import/images/read-images.ts";
import { keepOutOfBuilds } from "../../src/import/stack/ignore-files.ts";
import { Repository } from "../../src/oci/repository.ts";
import { imageReference } from "../../src/plan/images/index.ts";
import { failureOf } from "../support/failure.ts";
import { type ApiRequest, notFound, ok, refuse } from "../support/fake-api/requests.ts";
import { serveApi } from "../support/fake-api/server.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { FakeRegistry } from "../support/fake-registry.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { putImage } from "./public-images.ts";
import { resources } from "./translate-text.ts";
import * as terminal from "../../src/system/prompt.ts";

/** Images of other registries are unknown here: no test connects to one. */
const read: typeof readImages = (expected, sources) => {
  const isLocal = expected.every(({ image }) => image.startsWith("127.0.0.1:"));
  return isLocal
    ? readImages(expected, { ...sources, cache: temporaryDirectory() })
    : Promise.resolve({ facts: new Map(), digests: new Map(), problems: [] });
};
const newStack = (argv: string[], findLocal?: Parameters<typeof newFor>[1]) => newFor(argv, findLocal, read);

const stack = `new-${process.pid}`;
const file = join(workspace.root, `Pulumi.${stack}.yaml`);
const secrets = join(workspace.stateDir, `secrets.${stack}.yaml`);
const cluster = ["--context", "kind-x", "--registry", "localhost:5001"];

// Neither a cluster nor Docker answers.
beforeEach(() => ["kubectl", "docker"].forEach((name) => fakeProgram(name, "exit 1")));
afterEach(() => {
  for (const made of [file, secrets]) rmSync(made, { force: true, recursive: true });
});

const written = () => (parse(readFileSync(file, "utf8")) as { config: Record<string, unknown> }).config;

/** A project whose published image runs mounted code. */
function mountedCode(others: Readonly<Record<string, string>> = {}): string {
  const directory = temporaryDirectory();
  const web = { image: "node:24", working_dir: "/srv", volumes: [".:/srv"], env_file: "web.env" };
  const db = { image: "postgres:18", volumes: ["./postgres:/var/lib/postgresql"] };
  const compose = JSON.stringify({ services: { web, db }, secrets: { key: { file: "key.txt" } } });
  const files = {
    "compose.yaml": compose,
    "main.js": "",
    "web.env": "TOKEN=example",
    ".env": "",
    ".git": "",
    ...others,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return directory;
}

it("writes a Dockerfile for mounted code if there is a registry, and keeps secrets and data out of its image", async () => {
  const directory = mountedCode({ ".dockerignore": "logs\n" });
  const text = (name: string) => readFileSync(join(directory, name), "utf8");
  await newStack([stack, "--from", directory, "--context", "example"]);
  expect(written()).toMatchObject({ "quorum:services": { web: { image: "node:24" } } });
  expect(existsSync(join(directory, "web.Dockerfile"))).toBe(false);

  rmSync(file);
  await newStack([stack, "--from", directory, ...cluster]);
  expect(text("web.Dockerfile")).toMatch(/^FROM node:24\n/);
  expect(text("web.Dockerfile.dockerignore")).toBe("logs\n.env\n.git\nweb.env\nkey.txt\npostgres\n");
  expect(text(".dockerignore")).toBe("logs\n");
});

it.each([
  ["RUN install pdo_mysql\n# .env\nCOPY data/first.csv /", ".env .git mysql web.env"],
  ["RUN --mount=type=bind,source=.git,target=.git true\nCOPY w*.env .env /", "mysql data"],
  ["COPY . .", ".env"],
])("appended code after %j comes without %s", (lines, expected) => {
  const context = mountedCode({ Dockerfile: `FROM php:8\n${lines}\n` });
  const hidden = ["mysql", "data", "web.env"].map((name) => join(context, name));
  keepOutOfBuilds(workspace.root, { builds: { web: { context, append: ["COPY . /srv"] } } }, hidden);
  expect(readFileSync(join(context, ".dockerignore"), "utf8").trim().split("\n")).toEqual(expected.split(" "));
});

it.each([
  [{}, true],
  [{ STAGE: { secure: "v1:x" } }, true],
  [{ STAGE: "versioned" }, false],
])("a build with the arguments %j gets a line for .git: %s", (args, isExcluded) => {
  const stages = "FROM node:24 AS plain\nCOPY main.js /\nFROM plain AS versioned\nCOPY .git /.git\n";
  const context = mountedCode({ Dockerfile: `ARG STAGE=plain\n${stages}FROM $STAGE\n` });
  const lines = keepOutOfBuilds(workspace.root, { builds: { web: { context, args } } });
  expect(lines.some((line) => line.startsWith("added .git "))).toBe(isExcluded);
});

it("leaves .env in an image that only gets data appended", () => {
  const context = mountedCode({ Dockerfile: "FROM node:24\nCOPY . .\n" });
  const build = { context, additionalContexts: { data: temporaryDirectory() }, append: ["COPY --from=data . /data"] };
  expect(keepOutOfBuilds(workspace.root, { builds: { web: build } })).toEqual([]);
});

it("closes a secrets file with the same values that others can read", async () => {
  const argv = [stack, "--from", mountedCode(), ...cluster];
  await newStack(argv);
  rmSync(file);
  chmodSync(secrets, 0o644);
  await newStack(argv);
  expect(statSync(secrets).mode & 0o077).toBe(0);
});

it("writes no stack file if its secrets cannot be saved", async () => {
  mkdirSync(secrets, { recursive: true });
  await expect(newStack([stack, "--from", mountedCode(), ...cluster])).rejects.toThrow();
  expect(existsSync(file)).toBe(false);
});

it("writes the sample app's stack, and never overwrites one", async () => {
  expect(await newStack([stack, "--from", "app", ...cluster])).toBe(0);
  expect(written()).toEqual({
    "quorum:edition": 6,
    "quorum:controlPlane": { mode: "existing", context: "kind-x" },
    "quorum:platform": "shared",
    "quorum:images": { registry: "localhost:5001", builds: { app: { context: "app" } } },
    "quorum:services": {
      app: {
        image: "app",
        port: 8080,
        expose: { port: 8080 },
        outbound: [80, 443].map((port) => ({ subnet: "0.0.0.0/0", port, reason: "as in Docker" })),
        user: "10001",
        resources,
      },
    },
    "quorum:monitoring": {
      prometheus: { memoryMiB: 256, storageGiB: 2 },
      kubeStateMetrics: { enabled: true, memoryMiB: 64 },
      collector: { gateway: { enabled: true } },
      alertmanager: { enabled: true },
      dashboards: { enabled: true },
    },
  });
  const before = readFileSync(file, "utf8");
  expect(await failureOf(() => newStack([stack, ...cluster]))).toMatch(/already exists, and is not overwritten/);
  expect(readFileSync(file, "utf8")).toBe(before);
});

it.each([
  ["my-eks", true],
  ["kind-x", false],
])("says on %s that a load balancer may be public: %s", async (context, isSaid) => {
  await newStack([stack, "--from", "app", "--context", context, "--registry", "localhost:5001"]);
  expect(readFileSync(file, "utf8").includes("# TODO: expose gives it a load balancer")).toBe(isSaid);
});

it("the second of two Dockerfiles with one port is exposed at the next", async () => {
  const directory = temporaryDirectory();
  const from = ["api", "admin"].flatMap((name) => {
    writeFileSync(join(directory, `Dockerfile.${name}`), "FROM scratch\nEXPOSE 3000\n");
    return ["--from", join(directory, `Dockerfile.${name}`)];
  });
  await newStack([stack, ...from, "--context", "my-eks", "--registry", "localhost:5001"]);
  expect(written()["quorum:services"]).toMatchObject({
    api: { expose: { port: 3000 } },
    admin: { expose: { port: 3001 } },
  });
});

it.each([
  [[], "grafana", []],
  [["--from", "app"], "dashboards", ["app", "quorum-dashboards"]],
])("with %j and a registry that has Grafana, the stack gets %s and builds %j", async (from, page, builds) => {
  const registry = await FakeRegistry.start();
  onTestFinished(() => registry.stop());
  await putImage(registry, imageReference(imageCatalog(), "grafana"), {});
  const open = (_registry: string, path: string) => Promise.resolve(new Repository(registry.host, path));
  await newFor([stack, ...from, ...cluster], undefined, (expected, sources) =>
    readImages(expected, { ...sources, open, cache: temporaryDirectory() }),
  );
  const { monitoring, images } = loadStack(stack);
  expect([monitoring.grafana.enabled, monitoring.dashboards.enabled]).toEqual([
    page === "grafana",
    page === "dashboards",
  ]);
  expect(Object.keys(images.builds).sort()).toEqual(builds);
  expect(await policy(["--stack", stack])).toBe(0);
});

it("asks for unknown ports on a terminal, and again after a response that is not a port", async () => {
  const from = join(temporaryDirectory(), "compose.yaml");
  writeFileSync(from, "services: { api: { image: x/api:1 }, seed: { image: x/seed:1 }, worker: { image: x/work:1 } }");
  const responses = ["", "80a", "65536", " 8080 ", "job", ""];
  const spies = [
    vi.spyOn(terminal, "canPrompt").mockReturnValue(true),
    vi.spyOn(terminal, "prompt").mockImplementation(() => Promise.resolve(responses.shift() ?? "")),
  ];
  onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
  await newStack([stack, "--from", from, ...cluster]);
  const { "quorum:services": services, "quorum:jobs": jobs } = written();
  expect(services).toEqual({ api: { image: "x/api:1", port: 8080 }, worker: { image: "x/work:1", calls: ["api"] } });
  expect(jobs).toHaveProperty("seed");
});

it("builds an image whose user has no ID in the Dockerfile, and reads the ID from it", async () => {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "Dockerfile"), "FROM debian\nRUN adduser --system shop\nUSER shop\n");
  fakeProgram(
    "docker",
    `case "$*" in
      "image inspect"*) echo '{ "User": "shop" }' ;;
      cp*passwd) echo shop:x:104:65534 > "$3" ;;
      build* | create*) echo id ;;
    esac`,
  );
  await newStack([stack, "--from", directory, ...cluster]);
  expect(Object.values(written()["quorum:services"] as object)).toMatchObject([{ user: "104:65534" }]);
});

it("keeps the project's credentials and packages out of that build", async () => {
  const root = temporaryDirectory();
  const spy = vi.spyOn(workspace, "root", "get").mockReturnValue(root);
  onTestFinished(() => spy.mockRestore());
  writeFileSync(join(root, "Dockerfile"), "FROM debian\nRUN adduser --system shop\nCOPY . .\nUSER shop\n");
  fakeProgram("docker", '[[ "$1" != build ]] || { cp .dockerignore ignored; exit 1; }');
  await newStack([stack, "--from", root, ...cluster]);
  const ignored = readFileSync(join(root, "ignored"), "utf8").split("\n");
  expect(ignored).toEqual(expect.arrayContaining([".quorum", "node_modules"]));
});

it("uses the current context, or explains where to find one", async () => {
  fakeProgram("kubectl", `[[ "$*" == "config view"* ]] && echo '{ "current-context": "kind-current" }'`);
  await newStack([stack, "--from", "app", "--registry", "localhost:5001"]);
  expect(written()["quorum:controlPlane"]).toEqual({ mode: "existing", context: "kind-current" });
  rmSync(file);
  fakeProgram("kubectl", "exit 1");
  expect(await failureOf(() => newStack([stack, "--from", "app", "--registry", "localhost:5001"]))).toMatch(
    /add --context NAME/,
  );
  expect(existsSync(file)).toBe(false);
});

it("uses the checkout's local cluster and registry, and reports it", async () => {
  fakeProgram(
    "kubectl",
    '[[ "$*" == "--kubeconfig .quorum/dev.kubeconfig --context admin@dev get"* ]] && echo namespace/apps',
  );
  const output = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const [registry, kubeconfig] = ["localhost:5000", ".quorum/dev.kubeconfig"];
  const local = { stack: "dev", context: "admin@dev", kubeconfig, registry, mirror: registry, isLocal: true };
  await newStack([stack, "--from", "app"], () => Promise.resolve(local));
  const message = output.mock.calls.join("");
  output.mockRestore();
  expect(message).toContain("using the local cluster of stack dev; select another with --context NAME");
  expect(written()).toMatchObject({
    "quorum:controlPlane": { mode: "existing", context: "admin@dev", kubeconfig },
    "quorum:images": { registry, mirror: registry, digests: "allowed" },
    "quorum:services": { app: { resources: { requests: { cpu: "20m" } } } },
    "quorum:monitoring": { prometheus: { memoryMiB: 256, storageGiB: 2 }, dashboards: { enabled: true } },
    "quorum:namespaces": { apps: stack },
  });
});

it("a stack with its own cluster stores logs in VictoriaLogs, and has quorum's page if it builds images", async () => {
  await newStack([stack, "--from", "app", "--local"]);
  const { victoriaLogs, loki, dashboards, grafana } = loadStack(stack).monitoring;
  expect([victoriaLogs, loki, dashboards, grafana].map(({ enabled }) => enabled)).toEqual([true, false, true, false]);
});

it("writes manifests into a stack with its own local cluster", async () => {
  const manifest = join(temporaryDirectory(), "settings.yaml");
  writeFileSync(manifest, "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: settings }\n");
  expect(await newStack([stack, "--from", manifest, "--local"])).toBe(0);
  expect(written()).toMatchObject({
    "quorum:controlPlane": { local: true },
    "quorum:manifests": { settings: expect.stringContaining("settings.yaml") },
  });
});

it("gets its own namespaces if other stacks use the default ones", async () => {
  // If it answered more, the command would write a cluster record into this checkout.
  const answers = (request: ApiRequest) => ({ apps: ok({}), monitoring: notFound(request) })[request.name ?? ""];
  await serveApi((request) => answers(request) ?? refuse("InternalError"));
  await newStack([stack, ...cluster]);
  expect(written()["quorum:namespaces"]).toEqual({ apps: stack, monitoring: `${stack}-monitoring` });
});

it("requires a registry if an image is built, unless the cluster loads images directly", async () => {
  expect(await failureOf(() => newStack([stack, "--from", "app", "--context", "x"]))).toMatch(/add --registry HOST/);
  await newStack([stack, "--from", "app", "--context", "kind-x"]);
  expect(written()["quorum:images"]).toEqual({ registry: "localhost:5000", builds: { app: { context: "app" } } });
});

it("names no registry if nothing is built", async () => {
  await newStack([stack, "--context", "x"]);
  expect(written()["quorum:images"] ?? {}).not.toHaveProperty("registry");
});

it("for a Compose file, reports what is lost, resolves digests, and writes secrets readable only by their owner", async () => {
  const registry = await FakeRegistry.start();
  const directory = temporaryDirectory();
  const compose = join(directory, "compose.yaml");
  const image = `${registry.host}/team/web:1`;
  registry.image("team/web", "1", ["a"]);
  writeFileSync(
    compose,
    `services:\n  web:\n    image: ${image}\n    privileged: true\n    environment: [API_TOKEN]\n`,
  );
  writeFileSync(join(directory, ".env"), "API_TOKEN=000042 letters\n");
  const message: string[] = [];
  const output = vi.spyOn(process.stdout, "write").mockImplementation((text) => message.push(String(text)) > 0);
  try {
    await newStack([stack, "--from", compose, ...cluster]);
  } finally {
    output.mockRestore();
    registry.stop();
  }
  expect(written()["quorum:services"]).toEqual({
    web: {
      image: expect.stringMatching(/web:1@sha256:[0-9a-f]{64}$/),
      user: "root",
      podSecurity: "baseline",
      secrets: { env: { API_TOKEN: { secure: "unset" } } },
    },
  });
  expect(readFileSync(file, "utf8")).toMatch(/# TODO: privileged is skipped;[^]*\n {4}web:\n/);
  expect(message.join("")).not.toContain("000042");
  expect(parse(readFileSync(secrets, "utf8"))).toEqual({ "services.web.secrets.env.API_TOKEN": "000042 letters" });
  expect(statSync(secrets).mode & 0o077).toBe(0);
});
