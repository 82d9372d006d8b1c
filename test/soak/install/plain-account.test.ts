import { spawn } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { parse, parseDocument, stringify } from "yaml";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { dockerHost, toolPath } from "../../../src/local/tools.ts";
import { run } from "../../../src/system/run.ts";
import { eventually, kubeconfig, kubectl, succeed } from "../../e2e/support/quorum.ts";
import { projectRoot } from "../../../src/system/paths.ts";
import { findProgram } from "../../../src/local/packages.ts";
import { shellQuote } from "../../../src/plan/util/index.ts";
import { blockWith } from "../../support/code-blocks.ts";

/**
 * A laptop: an account without root, with Docker and a kind cluster. The test runs the README's commands
 * verbatim, without Go and micromamba. The local cluster replaces kind's nodes, behind a fake `kind` command that accepts the real arguments.
 * Docker Hub is not available: Docker has node:24 already, and the stack's file sets the mirror on this machine.
 */
const account = "quorum-newcomer";
const home = `/home/${account}`;
const clone = join(home, "quorum");
const stack = "shop";
const bases = ["node:24", "node:24-slim"];
let docker: Server;
let host: string | undefined;

const app = {
  "docker-compose.yml": `services:
  web:
    build: ./web
    ports: ["8085:3000"]
    environment: { GREETING: hello }
`,
  "web/Dockerfile": `FROM node:24\nCOPY server.js /srv/\nEXPOSE 3000\nCMD ["node", "/srv/server.js"]\n`,
  // Different in each run, since nodes and Docker cache images.
  "web/server.js": `// ${Date.now()}\nrequire("node:http").createServer((_, answer) => answer.end(process.env.GREETING + " 1")).listen(3000);\n`,
};
/** `kind load docker-image IMAGE --name CLUSTER`: the local cluster's nodes get images from the local registry. */
const kind = `#!/bin/sh
[ "$1 $2 $4 $5 $#" = "load docker-image --name laptop 5" ] || { echo "ERROR: unknown command: $*" >&2; exit 1; }
exec docker push "$3"
`;

/** Starts a command line in the clone, as the account's own shell would. */
function type(line: string) {
  const who = ["--reuid", account, "--regid", account, "--init-groups", "--reset-env"];
  const env = [
    `HOME=${home}`,
    `PATH=${home}/bin:${process.env["PATH"] ?? ""}`,
    `DOCKER_HOST=unix://${home}/docker.sock`,
    // A checkout builds its page of dashboards from npm's registry, which may be behind a proxy.
    `NODE_EXTRA_CA_CERTS=${process.env["NODE_EXTRA_CA_CERTS"] ?? ""}`,
  ];
  // quorum also looks for programs outside the PATH. The mounts end with the command.
  const hidden = ["go", "micromamba", "mamba", "conda"].flatMap((name) => findProgram(name) ?? []);
  const hide = [...hidden.map((path) => `mount --bind /dev/null ${shellQuote(path)}`), 'exec setpriv "$@"'].join(
    " && ",
  );
  // In its own process group, which Ctrl-C on a terminal would end.
  const child = spawn(
    "unshare",
    ["--mount", "sh", "-c", hide, "sh", ...who, "env", "--chdir", clone, ...env, "bash", "-c", line],
    { detached: true },
  );
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text: Buffer) => (output += text.toString()));
  const ended = new Promise<number | null>((resolve) => child.on("close", resolve));
  return { child, ended, said: () => output };
}

/** @throws with its output if it fails */
async function typed(line: string): Promise<string> {
  const { ended, said } = type(line);
  expect(await ended, `${line}\n${said()}`).toBe(0);
  return said();
}

/** The README's commands for your own app, without their comments. */
function ownAppCommands(): string[] {
  const [, block = ""] =
    /```sh\n(npx quorum new [^]*?)```/.exec(readFileSync(join(projectRoot, "README.md"), "utf8")) ?? [];
  return block.split("\n").flatMap((line) => line.replace(/\s+#.*/, "") || []);
}

const page = async () => {
  const { config } = parse(readFileSync(join(clone, `Pulumi.${stack}.yaml`), "utf8")) as {
    config: Record<string, unknown>;
  };
  const { apps = "apps" } = (config["quorum:namespaces"] ?? {}) as { apps?: string };
  // The image runs as root.
  return kubectl(["get", "--raw", `/api/v1/namespaces/${apps}-baseline/services/web:8085/proxy/`]);
};

beforeAll(async () => {
  await run("useradd", ["--create-home", "--shell", "/bin/bash", account]);
  const files = {
    ...Object.fromEntries(Object.entries(app).map(([name, text]) => [`quorum/${name}`, text])),
    "bin/kind": kind,
  };
  await run("git", ["clone", "--quiet", "--no-hardlinks", projectRoot, clone]);
  // As `npm ci` leaves them; the first command would otherwise run it for minutes.
  await run("cp", ["--archive", join(projectRoot, "node_modules"), clone]);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text);
  }
  chmodSync(join(home, "bin/kind"), 0o755);
  const config = parse(readFileSync(kubeconfig, "utf8")) as { contexts: { name: string }[] };
  const contexts = config.contexts.map((context) => ({ ...context, name: "kind-laptop" }));
  mkdirSync(join(home, ".kube"));
  writeFileSync(join(home, ".kube/config"), stringify({ ...config, contexts, "current-context": "kind-laptop" }));
  // A copy, as the cache is in root's home directory.
  copyFileSync(binaryPath("kubernetes", "kubectl"), join(home, "bin/kubectl"));
  await run("ln", ["--symbolic", await toolPath("docker"), join(home, "bin")]);
  host = await dockerHost();
  const socket = (host ?? "unix:///var/run/docker.sock").replace("unix://", "");
  docker = createServer({ allowHalfOpen: true }, (client) => {
    const daemon = connect({ path: socket, allowHalfOpen: true });
    client.pipe(daemon).pipe(client);
    for (const one of [client, daemon]) one.on("error", () => [client, daemon].forEach((each) => each.destroy()));
  });
  await new Promise<void>((resolve) => docker.listen(join(home, "docker.sock"), resolve));
  await run("chown", ["--recursive", "--no-dereference", `${account}:`, home]);
  const { tags } = (await (await fetch("http://localhost:5000/v2/library/node/tags/list")).json()) as {
    tags: string[];
  };
  const node = `localhost:5000/library/node:${tags.find((tag) => /^\d/.test(tag)) ?? ""}`;
  const env = host === undefined ? {} : { DOCKER_HOST: host };
  await run("docker", ["pull", "--quiet", node], { env });
  for (const base of bases) await run("docker", ["tag", node, base], { env });
}, 600_000);

afterAll(async () => {
  docker.close();
  await run("userdel", ["--remove", account]);
  await run("docker", ["rmi", ...bases], { env: host === undefined ? {} : { DOCKER_HOST: host } });
  // The fake `kind` has replaced the dashboards' image in the registry, and later tests expect stack dev to have no pending change.
  await succeed(["up"]);
}, 600_000);

it("an account without root gets its own app running with only the README's commands", async () => {
  const [create = "", preview = "", up = "", dev = ""] = ownAppCommands();
  expect([create, preview, up, dev].map((line) => / (new|preview|up|dev) /.exec(line)?.[1])).toEqual([
    "new",
    "preview",
    "up",
    "dev",
  ]);
  await typed(create);
  onTestFinished(async () => void (await typed(`npx quorum down --stack ${stack}`)));
  const file = join(clone, `Pulumi.${stack}.yaml`);
  const written = parseDocument(readFileSync(file, "utf8"));
  written.setIn(["config", "quorum:images", "mirror"], "localhost:5000");
  written.setIn(["config", "quorum:storage"], { retain: false });
  writeFileSync(file, written.toString());
  expect(await typed(preview)).toMatch(/^\+ web in \S+/m);
  expect(await typed(up)).toMatch(/kind has taken localhost:5000\/quorum\/web:ctx-/);
  expect(await page()).toBe("hello 1");

  const watching = type(dev);
  const hears = (words: RegExp) =>
    eventually(String(words), 600, () => Promise.resolve(words.exec(watching.said()) ?? undefined));
  await hears(/watching .*web/);
  writeFileSync(join(clone, "web/server.js"), app["web/server.js"].replace('" 1"', '" 2"'));
  await hears(/web: the change is running after/);
  await eventually("the changed page", 60, async () => (await page()) === "hello 2" || undefined);
  process.kill(-(watching.child.pid ?? 0), "SIGINT");
  // npm itself exits on the signal; its child process reports any problem.
  await watching.ended;
  expect(watching.said()).not.toMatch(/^quorum: /m);
}, 1_800_000);

it("the README deploys examples/hello from a path with a space, and with a linked TMPDIR as on macOS", async () => {
  const apps = join(home, "my apps");
  const inReadme = (part: string): string => blockWith("README.md", part, ["sh"]);
  const typeIn = (directory: string, lines: string): Promise<string> =>
    typed(`set -e; export TMPDIR=~/tmp PATH=~/bin:/usr/bin:/bin; cd '${join(apps, directory)}'\n${lines}`);
  await typed(`mkdir -p ~/private/tmp && ln -s private/tmp ~/tmp && git clone --quiet . '${apps}/quorum'`);
  await typeIn("quorum", "! go version && ! micromamba --version && test $UID != 0");
  await typeIn("quorum", inReadme("install-in"));

  const [init = "", up = ""] = inReadme("npx quorum init ").split("\n");
  await typeIn("hello/deploy", init);
  const file = join(apps, "hello/deploy/Pulumi.dev.yaml");
  const written = parseDocument(readFileSync(file, "utf8"));
  written.setIn(["config", "quorum:images", "mirror"], "localhost:5000");
  written.setIn(["config", "quorum:storage", "retain"], false);
  writeFileSync(file, written.toString());
  onTestFinished(async () => void (await typeIn("hello/deploy", "npx quorum down --yes")));
  expect(await typeIn("hello/deploy", up)).toContain("release 1 is deployed");
  expect(await kubectl(["get", "--raw", "/api/v1/namespaces/hello-dev/services/hello:8080/proxy/"])).toContain(
    "Hello, world!",
  );
});
