import { spawn } from "node:child_process";
import { createRequire } from "node:module";
import { join } from "node:path";
import grpc from "@grpc/grpc-js";
import languageHost from "@pulumi/pulumi/automation/server.js";
import services from "@pulumi/pulumi/proto/language_grpc_pb.js";
import messages from "@pulumi/pulumi/proto/language_pb.js";

/**
 * The Pulumi CLI for a machine without a language host for Node. Like the real one, this one starts the project's own SDK in the `node` of
 * the PATH, which loads the program. All other commands are passed to the CLI unchanged.
 */
const runsProgram = (process.env["REAL_PULUMI_RUNS_PROGRAM"] ?? "preview up refresh destroy").split(" ");

/** Not in the SDK's published types. It answers the CLI's other requests. */
const { LanguageServer } = languageHost as unknown as {
  readonly LanguageServer: new () => grpc.UntypedServiceImplementation;
};

/** The SDK's exit code if it has reported the error itself. */
const reported = 32;

const run: grpc.handleUnaryCall<messages.RunRequest, messages.RunResponse> = ({ request }, respond) => {
  const info = request.getInfo();
  const directory = info?.getProgramDirectory() ?? ".";
  const flags = {
    monitor: request.getMonitorAddress(),
    engine: request.getArgsList()[0],
    organization: request.getOrganization(),
    project: request.getProject(),
    "root-directory": info?.getRootDirectory(),
    stack: request.getStack(),
    pwd: directory,
    "dry-run": request.getDryrun(),
    parallel: request.getParallel(),
  };
  const sdk = createRequire(join(directory, "index.js")).resolve("@pulumi/pulumi/cmd/run");
  const args = [
    sdk,
    ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    info?.getEntryPoint() ?? ".",
  ];
  const env = {
    ...process.env,
    PULUMI_CONFIG: JSON.stringify(Object.fromEntries(request.getConfigMap().toArray())),
    PULUMI_CONFIG_SECRET_KEYS: JSON.stringify(request.getConfigsecretkeysList()),
  };
  spawn("node", args, { cwd: directory, env, stdio: ["ignore", 2, 2] }).on("close", (code) => {
    const response = new messages.RunResponse();
    if (code === reported) response.setBail(true);
    else if (code !== 0) response.setError(`the program ended with ${code}`);
    respond(null, response);
  });
};

async function serveProgram(): Promise<{ address: string; stop: () => void }> {
  const server = new grpc.Server();
  server.addService(services.LanguageRuntimeService, Object.assign(new LanguageServer(), { run }));
  const port = await new Promise<number>((done, fail) =>
    server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? done(bound) : fail(error),
    ),
  );
  return { address: `127.0.0.1:${port}`, stop: () => server.forceShutdown() };
}

const [command = "", ...args] = process.argv.slice(2);
const host = runsProgram.includes(command) ? await serveProgram() : undefined;
const client = host === undefined ? [] : [`--client=${host.address}`];
// Separate pipes: Node changes the write mode of a shared one, and the CLI would lose part of its output.
const child = spawn(process.env["REAL_PULUMI"] ?? "pulumi", [command, ...args, ...client], {
  stdio: ["inherit", "pipe", "pipe"],
});
child.stdout.pipe(process.stdout);
child.stderr.pipe(process.stderr);
for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => child.kill(signal));
child.on("close", (code) => {
  host?.stop();
  process.stdout.write("", () => process.exit(code ?? 1));
});
