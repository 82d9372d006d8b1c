import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Provider } from "@pulumi/pulumi/provider/provider.js";
import server from "@pulumi/pulumi/provider/server.js";
import { type HostAddress, HostUnreachable, Ssh } from "../../../../src/engine/hosts/ssh.ts";
import { workspace } from "../../../../src/engine/stack-file/load-stack.ts";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import { decode } from "../../../../src/engine/runtime/wire-format.ts";
import { pause, type ProcessResult, runProcess } from "../../../../src/system/process.ts";
import { inTemporaryDirectory } from "../../../../src/system/files.ts";

type Connection = HostAddress & { readonly dialErrorLimit: number };

/**
 * Stands in for Pulumi's command provider: it runs commands here or by SSH, and again if any input has changed. As in the real one, an error
 * has the whole command and both streams, whatever `logging` says.
 */
interface Command {
  readonly connection?: Connection;
  readonly addPreviousOutputInEnv?: boolean;
  readonly environment?: Record<string, string>;
  readonly create: string;
  readonly update?: string;
  readonly delete?: string;
  readonly stdin?: string;
  readonly triggers?: readonly unknown[];
  readonly stdout?: string;
  readonly stderr?: string;
}

type Properties = Record<string, unknown>;

const plain = (properties: Properties) => decode(properties, [], []) as Command;
const marker = "command-provider";

/** The real provider pauses for up to 5 s between two logins. A test that counts them can shorten that. */
const longestPause = Number(process.env["QUORUM_TEST_DIAL_MILLISECONDS"] ?? 5000);

/** Repeats a login that has failed for any reason. Without a private key, only the agent is asked. */
async function runRemotely(
  connection: Connection,
  script: string,
  stdin: string,
  stateDir: string,
): Promise<ProcessResult> {
  const whole = `echo ${marker}\nbash <(printf %s ${shellQuote(script)}) < <(printf %s ${shellQuote(stdin)})`;
  using ssh = new Ssh({ ...workspace, stateDir });
  for (let failures = 0; ; failures++) {
    try {
      if (connection.privateKey === undefined && !(await ssh.acceptsAgent(connection)))
        throw new HostUnreachable("ssh: no login with the keys of the agent");
      return await ssh.run(connection, whole, marker);
    } catch (error) {
      if (!(error instanceof HostUnreachable)) throw error;
      if (failures >= connection.dialErrorLimit)
        throw new Error(`after ${failures} failed attempts: ${error.message}`, { cause: error });
      await pause(Math.min(150 * 1.5 ** failures, longestPause));
    }
  }
}

async function run(inputs: Properties, last?: Command): Promise<Properties> {
  const { connection, environment = {}, stdin = "", create, update = create, addPreviousOutputInEnv } = plain(inputs);
  const script = last === undefined ? create : update;
  // A stock sshd refuses the variables with the last output.
  if (connection !== undefined && addPreviousOutputInEnv !== false && (last?.stdout || last?.stderr))
    console.error("warning: PULUMI_COMMAND_STDOUT cannot be set without AcceptEnv");
  const { code, stdout, stderr } = await (connection === undefined
    ? runProcess("/bin/sh", ["-c", script], { env: environment })
    : // The real provider remembers no host key.
      inTemporaryDirectory(join(tmpdir(), "command-"), (stateDir) => runRemotely(connection, script, stdin, stateDir)));
  if (code !== 0) throw new Error(`exited with status ${code}: running ${JSON.stringify(script)}:\n${stdout}${stderr}`);
  return { ...inputs, stdout: stdout.replace(/\n$/, ""), stderr };
}

const inputsOf = (properties: Properties) => ({ ...plain(properties), stdout: undefined, stderr: undefined });

const provider: Provider = {
  version: "1.2.1",
  diff: (_id, _urn, olds: Properties, news: Properties) =>
    Promise.resolve({
      changes: !isDeepStrictEqual(inputsOf(olds), inputsOf(news)),
      replaces: isDeepStrictEqual(plain(olds).triggers, plain(news).triggers) ? [] : ["triggers"],
    }),
  create: async (urn, inputs: Properties) => ({ id: urn, outs: await run(inputs) }),
  update: async (_id, _urn, olds: Properties, news: Properties) => ({ outs: await run(news, plain(olds)) }),
  delete: async (_id, _urn, olds: Properties) => {
    if (plain(olds).delete !== undefined) await run({ ...olds, create: olds["delete"] });
  },
};

await server.main(provider, process.argv.slice(2));
