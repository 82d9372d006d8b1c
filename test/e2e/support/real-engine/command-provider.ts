import { isDeepStrictEqual } from "node:util";
import type { Provider } from "@pulumi/pulumi/provider/provider.js";
import server from "@pulumi/pulumi/provider/server.js";
import { type HostAddress, Ssh } from "../../../../src/engine/hosts/ssh.ts";
import { workspace } from "../../../../src/engine/stack-file/load-stack.ts";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import { decode } from "../../../../src/engine/runtime/wire-format.ts";
import { runProcess } from "../../../../src/system/process.ts";

/** Stands in for Pulumi's command provider: it runs commands here or by SSH, and again if any input has changed. */
interface Command {
  readonly connection?: HostAddress;
  readonly environment?: Record<string, string>;
  readonly create: string;
  readonly update?: string;
  readonly stdin?: string;
  readonly triggers?: readonly unknown[];
}

type Properties = Record<string, unknown>;

const plain = (properties: Properties) => decode(properties, [], []) as Command;
const marker = "command-provider";

async function run(inputs: Properties, which: "create" | "update"): Promise<Properties> {
  const { connection, environment = {}, stdin = "", create, [which]: script = create } = plain(inputs);
  if (connection === undefined) {
    const { code, stdout, stderr } = await runProcess("/bin/sh", ["-c", script], { env: environment });
    if (code !== 0) throw new Error(stderr);
    return { ...inputs, stdout: stdout.replace(/\n$/, ""), stderr };
  }
  const ssh = new Ssh(workspace);
  try {
    const whole = `echo ${marker}\nbash <(printf %s ${shellQuote(script)}) < <(printf %s ${shellQuote(stdin)})`;
    const { code, stdout, stderr } = await ssh.run(connection, whole, marker);
    if (code !== 0) throw new Error(stderr);
    return { ...inputs, stdout: stdout.replace(/\n$/, ""), stderr };
  } finally {
    ssh[Symbol.dispose]();
  }
}

const inputsOf = (properties: Properties) => ({ ...plain(properties), stdout: undefined, stderr: undefined });

const provider: Provider = {
  version: "1.2.1",
  diff: (_id, _urn, olds: Properties, news: Properties) =>
    Promise.resolve({
      changes: !isDeepStrictEqual(inputsOf(olds), inputsOf(news)),
      replaces: isDeepStrictEqual(plain(olds).triggers, plain(news).triggers) ? [] : ["triggers"],
    }),
  create: async (urn, inputs: Properties) => ({ id: urn, outs: await run(inputs, "create") }),
  update: async (_id, _urn, _olds, news: Properties) => ({ outs: await run(news, "update") }),
};

await server.main(provider, process.argv.slice(2));
