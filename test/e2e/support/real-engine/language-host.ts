import { type ChildProcess, spawn } from "node:child_process";
import { createRequire } from "node:module";
import { join } from "node:path";
import grpc from "@grpc/grpc-js";
import languageHost from "@pulumi/pulumi/automation/server.js";
import services from "@pulumi/pulumi/proto/language_grpc_pb.js";
import messages from "@pulumi/pulumi/proto/language_pb.js";
import { wordsOf } from "../../../../src/import/compose/words.ts";

/*
 * Stands in for Pulumi's language host for Node, as a plugin of the CLI. Like the real one, it starts the project's own SDK in the `node` of
 * the PATH, which loads the program. If the engine cancels the run or closes the plugin, the program gets SIGINT, and SIGKILL 5 s later.
 */

let program: ChildProcess | undefined;

function interruptProgram(): void {
  if (program?.killed === false) program.kill("SIGINT");
  setTimeout(() => program?.kill("SIGKILL"), 5000).unref();
}

/** Not in the SDK's published types. It answers the CLI's other requests. */
const { LanguageServer } = languageHost as unknown as {
  readonly LanguageServer: new () => grpc.UntypedServiceImplementation;
};

/** The SDK's exit code if it has reported the error itself. */
const reported = 32;

/** `runtime.options` of Pulumi.yaml. */
interface RuntimeOptions {
  readonly typescript?: boolean;
  readonly tsconfig?: string;
  readonly nodeargs?: string;
}

const run: grpc.handleUnaryCall<messages.RunRequest, messages.RunResponse> = ({ request }, respond) => {
  const info = request.getInfo();
  const directory = info?.getProgramDirectory() ?? ".";
  const { typescript = true, tsconfig = "", nodeargs }: RuntimeOptions = info?.getOptions()?.toJavaScript() ?? {};
  const flags = {
    monitor: request.getMonitorAddress(),
    engine: process.argv.at(-1),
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
    ...(wordsOf(nodeargs) ?? []),
    sdk,
    ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    info?.getEntryPoint() ?? ".",
  ];
  const env = {
    ...process.env,
    PULUMI_CONFIG: JSON.stringify(Object.fromEntries(request.getConfigMap().toArray())),
    PULUMI_CONFIG_SECRET_KEYS: JSON.stringify(request.getConfigsecretkeysList()),
    ...(typescript && { PULUMI_NODEJS_TYPESCRIPT: "true" }),
    ...(tsconfig !== "" && { PULUMI_NODEJS_TSCONFIG_PATH: tsconfig }),
  };
  program = spawn("node", args, { cwd: directory, env, stdio: ["ignore", "pipe", "pipe"] });
  program.stdout?.pipe(process.stdout);
  program.stderr?.pipe(process.stderr);
  program.on("close", (code) => {
    const response = new messages.RunResponse();
    if (code === reported) response.setBail(true);
    else if (code !== 0) response.setError(`the program ended with ${code}`);
    respond(null, response);
  });
};

const cancel: grpc.handleUnaryCall<object, object> = ({ request: empty }, respond) => {
  interruptProgram();
  respond(null, empty);
};

const server = new grpc.Server();
server.addService(services.LanguageRuntimeService, Object.assign(new LanguageServer(), { run, cancel }));
server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, port) => {
  if (error !== null) throw error;
  process.stdout.write(`${port}\n`);
});
process.on("SIGINT", () => {
  interruptProgram();
  server.forceShutdown();
});
