import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import grpc from "@grpc/grpc-js";
import languageHost from "@pulumi/pulumi/automation/server.js";
import services from "@pulumi/pulumi/proto/language_grpc_pb.js";
import { parse } from "yaml";

/**
 * The Pulumi CLI for a machine without a language host for Node: the SDK's own, made for the automation API, runs the
 * project's program in this process. All other commands are passed to the CLI unchanged.
 */
const runsProgram = ["preview", "up", "refresh", "destroy"];

/** Not in the SDK's published types. */
const { LanguageServer } = languageHost as unknown as {
  readonly LanguageServer: new (program: () => Promise<unknown>) => grpc.UntypedServiceImplementation;
};

async function serveProgram(): Promise<{ address: string; stop: () => void }> {
  const { main = "index.ts" } = parse(readFileSync("Pulumi.yaml", "utf8")) as { main?: string };
  const program = resolve(main);
  let runs = 0;
  const server = new grpc.Server();
  // A module is evaluated once in a process, but the CLI runs a program once for the preview and once for the change.
  const run = async () => ({ ...((await import(`${pathToFileURL(program).href}?run=${runs++}`)) as object) });
  server.addService(services.LanguageRuntimeService, new LanguageServer(run));
  const port = await new Promise<number>((done, fail) =>
    server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? done(bound) : fail(error),
    ),
  );
  process.chdir(dirname(program));
  return { address: `127.0.0.1:${port}`, stop: () => server.forceShutdown() };
}

const [command = "", ...args] = process.argv.slice(2);
const cwd = process.cwd();
const host = runsProgram.includes(command) ? await serveProgram() : undefined;
const client = host === undefined ? [] : [`--client=${host.address}`];
// Separate pipes: Node changes the write mode of a shared one, and the CLI would lose part of its output.
const child = spawn(process.env["REAL_PULUMI"] ?? "pulumi", [command, ...args, ...client], {
  cwd,
  stdio: ["inherit", "pipe", "pipe"],
});
child.stdout.pipe(process.stdout);
child.stderr.pipe(process.stderr);
for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => child.kill(signal));
child.on("close", (code) => {
  host?.stop();
  process.stdout.write("", () => process.exit(code ?? 1));
});
