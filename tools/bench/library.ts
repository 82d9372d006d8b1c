import { cpSync, createReadStream, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Log } from "../../src/system/output.ts";
import { buildPackage } from "../package/build-package.ts";
import { run } from "../../src/system/run.ts";
import { root } from "./bench-paths.ts";
import { timed } from "./measure.ts";
import { type Row, time } from "./table.ts";

/** Runs the example with mocks, and prints its output. */
const runExample = `
import * as pulumi from "@pulumi/pulumi";
await pulumi.runtime.setMocks({ newResource: ({ name, inputs }) => ({ id: name, state: inputs }), call: ({ inputs }) => inputs });
const { service } = await import("./index.ts");
service.apply(console.log);
`;

/**
 * Installs the package into an empty program outside of the checkout, from its archive and from a Git server on loopback,
 * and runs the first example with it. From Git, the last commit is installed.
 */
export async function benchLibrary(log: Log): Promise<Row[]> {
  const directory = mkdtempSync(join(tmpdir(), "quorum-library-"));
  const repository = join(directory, "quorum.git");
  await run("git", ["clone", "--quiet", "--bare", root, repository]);
  await run("git", ["update-server-info"], { cwd: repository });
  const server = await serve(directory);
  try {
    log("npm install of the peer dependencies");
    const peers = join(directory, "peers");
    mkdirSync(peers);
    cpSync(join(root, "examples", "package.json"), join(peers, "package.json"));
    cpSync(join(root, "examples", "service", "index.ts"), join(peers, "index.ts"));
    await npm(["install", "@pulumi/command", "@pulumi/docker"], peers);
    const { port } = server.address() as AddressInfo;
    await buildPackage(root, join(directory, "dist"));
    const archive = (await npm(["pack", "./dist", "--silent"], directory)).trim();
    const ways = { "its archive": join(directory, archive), Git: `git+http://127.0.0.1:${port}/quorum.git` };
    const rows: Row[] = [];
    for (const [name, source] of Object.entries(ways)) rows.push(await install(name, source, peers, log));
    return rows;
  } finally {
    server.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function install(name: string, source: string, peers: string, log: Log): Promise<Row> {
  log(`npm install of the library from ${name}`);
  const program = `${peers}-${name === "Git" ? "git" : "archive"}`;
  cpSync(peers, program, { recursive: true, verbatimSymlinks: true });
  const before = sizeOf(program);
  const seconds = await timed(() => npm(["install", source], program));
  const added = sizeOf(program) - before;
  const own = sizeOf(join(program, "node_modules", "quorum"));
  const output = await run(process.execPath, ["--input-type=module", "--eval", runExample], { cwd: program });
  if (output.trim() !== "hello") throw new Error(`the example prints ${output.trim()} instead of its service`);
  const megabytes = (bytes: number) => (bytes / 1e6).toFixed(1);
  const remark = `${megabytes(own)} MB, ${megabytes(added)} with its dependencies; the example runs`;
  log(`${time(seconds)} s: ${remark}`);
  return { measurement: `library, installed from ${name}`, seconds, remark };
}

const npm = (args: readonly string[], cwd: string) =>
  run("npm", [...args, "--no-audit", "--no-fund", "--loglevel=error"], { cwd });

/** Git can clone from a static file server. */
async function serve(directory: string): Promise<Server> {
  const server = createServer((request, response) => {
    const file = join(directory, new URL(request.url ?? "/", "http://localhost").pathname);
    if (existsSync(file) && statSync(file).isFile()) createReadStream(file).pipe(response);
    else response.writeHead(404).end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return server;
}

function sizeOf(directory: string): number {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((file) => file.isFile());
  return files.reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0);
}
